// Package auto generates mutants mechanically, so that no author's bias selects the bugs that the checks are tested on.
//
// # Design
//
// [Find] lists all changes in a package. They are compiled into one binary, and an environment variable enables one at
// run time, so a mutant needs no build of its own. A first unmutated pass records which changes the scenarios reach;
// unreached changes are not simulated.
//
// # Mutation operators
//
//   - Negate a condition, or drop one operand of && or ||.
//   - Shift a bound by one: < becomes <=, and x+1 becomes x.
//   - Delete a call, an assignment or an early return.
//   - Swap two adjacent statements that may depend on each other.
//
// String and Error methods, logging and assertion panics are not mutated.
//
// # Equivalent mutants
//
// equivalent.txt lists changes with no observable effect, each with a reason. They are skipped and not scored.
package auto
