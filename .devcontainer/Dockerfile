# The prerequisites of `make demo` and `make test`, and Go. Set-up installs the rest, and needs no privileges.
FROM node:26-bookworm
COPY --from=golang:1.27-bookworm /usr/local/go /usr/local/go
RUN ln -s /usr/local/go/bin/go /usr/local/bin/go
