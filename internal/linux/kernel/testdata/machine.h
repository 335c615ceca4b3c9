// The parts of the test guests that depend on the architecture. Each header defines:
//
//   roundingMode, setRoundingMode  the floating-point rounding mode, from 0 to 3
//   sleepHolding                   sleeps with a value in registers that a system call must preserve, and returns it
//   countForever, countInVectors   loops whose registers repeat, while memory does not
//   instructions                   prints what the CPU reveals of time, chance and its identity
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#ifdef __aarch64__
#include "machine_arm64.h"
#else
#include "machine_amd64.h"
#endif
