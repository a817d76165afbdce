// Package js runs server code written in JavaScript or TypeScript. It implements a script.Language
// on goja, using jsbuild to produce one program, js/sandbox to limit it and js/nk for the API.
//
// A goja VM runs one call at a time and cannot share values, so the program is loaded many times:
//
//   - InitModule runs once per load, in a VM that is then dropped.
//   - RPCs, hooks and callbacks borrow a VM from a pool, and each match has its own.
//   - These VMs run the program's top level. If all handlers are global functions, they find them
//     by name. Otherwise they replay InitModule with its recorded results, without side effects.
//
// Reading a script's value can run its getters, so values are used only inside vm.run. Code there
// reports errors as goja does, by panicking.
package js
