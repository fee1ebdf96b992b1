/** `make fuzz` has many more, and other ones each time. */
import { samples } from "../../tools/ci/scope.ts";
import { testReaders } from "./readers.ts";
import { testSpecs } from "./specs.ts";

testReaders(samples(300), 20_261_221);
testSpecs(samples(100), 20_261_221);
