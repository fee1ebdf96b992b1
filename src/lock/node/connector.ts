import { connect as connectTcp, type LookupFunction, type Socket } from "node:net";
import { connect as connectTls, type ConnectionOptions } from "node:tls";
import { AbstractConnector } from "ioredis";
import type { Addresses } from "./look-up.ts";

interface Target {
  readonly host: string;
  readonly port: number;
  readonly tls: ConnectionOptions | undefined;
  /** Of the host. Undefined when it needs no look-up of ours. */
  readonly addresses: Addresses | undefined;
}

/** Answers the socket from a look-up that is over. The socket still tries all addresses, and checks certificates by the name. */
function answerWith(addresses: Addresses): LookupFunction {
  return (_, { all, family }, done) => {
    const first = addresses.find((one) => one.family === family) ?? addresses[0];
    if (all === true) process.nextTick(done, null, [...addresses]);
    else process.nextTick(done, null, first?.address, first?.family);
  };
}

/** For the option `Connector` of ioredis, whose own connector cannot be given the addresses of a name. */
export function connectorTo({ host, port, tls, addresses }: Target): new () => AbstractConnector {
  const options = { host, port, ...(addresses !== undefined && { lookup: answerWith(addresses) }) };
  return class extends AbstractConnector {
    constructor() {
      super(0);
    }

    override async connect(): Promise<Socket> {
      this.stream = tls === undefined ? connectTcp(options) : connectTls({ ...options, ...tls });
      this.stream.once("error", (error: Error) => {
        this.firstError = error;
      });
      return this.stream;
    }
  };
}
