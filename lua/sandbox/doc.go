// Package sandbox runs buggy or hostile Lua code safely inside the server. Each call has limits on
// time, instructions and memory, and cannot reach files, the process or unchecked code. A State
// runs the programs that package compile produces.
//
// # How a script is stopped
//
// gopher-lua calls Done on a state's context before each instruction. The budget type is that
// context. Usually Done just counts the instruction. After 2,500 instructions or a
// millisecond, it also checks the clock and the process's allocation counter. After heavy
// allocation it measures ("weighs") the memory that the script can reach; see weight.go. A script
// is thus charged only for its own memory, an expensive instruction is noticed as soon as it ends,
// and ordinary instructions have almost no overhead.
//
// Go code cannot be interrupted, so every library function does bounded work. Strings are limited
// to StringBytesMax, package pattern matches patterns in steps, and functions that scan a string or
// table charge the budget. So does the ".." operator; see operators.go.
//
// A call that computes for a long time must take turns with other long calls; see lane.go.
//
// pcall cannot suppress a limit error, because the next instruction raises it again.
//
// # Concurrent calls
//
// A State belongs to one goroutine at a time. After loading modules, State.Share makes their
// variables available to any number of other states; see Shared. Store instructions pass a write
// barrier, so calls that change nothing shared run in parallel. Go functions must call
// State.BeforeWrite themselves; docs/internals/recipes/script-function.md lists their rules.
package sandbox
