// Package sandbox runs buggy or hostile JavaScript inside the server. Each call has limits on time,
// instructions, depth and memory.
//
// goja has no such limits, so the package adds checks in three places:
//
//   - Compile wraps some of a program's instructions; see instructions.go. They count the call's
//     work, and bound the results of operators.
//   - Go code cannot be interrupted, so each built-in function is wrapped when goja creates it; see
//     builtins.go. The guards in guards.go reject oversized work before it starts.
//   - Regular expressions are checked at each position that they try; see regexp.go.
//
// Memory is measured by following pointers from the VM (package heap), so a script is charged only
// for its own values.
//
// A limit is thrown as an exception. A catch block cannot suppress it, because every later call,
// return or loop throws it again, and Run reports it in any case. goja's own interrupts are not
// used: they take quadratic time to unwind nested calls.
package sandbox
