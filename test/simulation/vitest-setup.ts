/** Set-up of the vitest project `simulated`, whose worker runs no other tests. */
import "./world/stand-ins.ts";

// A failed assertion must name its line.
Error.stackTraceLimit = 3;
