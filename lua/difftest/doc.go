// Package difftest holds the differential test of the Lua language: it runs generated programs on
// the sandbox and on the reference interpreter, lua5.1, and requires identical output.
//
// The generators avoid the differences that docs/reference/script-languages.md lists, and
// nothing else is tolerated. Each program depends only on its seed:
//
//	go test ./lua/difftest -programs 100000
//	go test ./lua/difftest -run Generated -first 4711 -programs 1
package difftest
