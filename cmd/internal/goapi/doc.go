// Package goapi has only tests. They check that a program which uses the Go SDK of the last release
// still compiles.
//
// testdata/released.txt lists that release's API, with one line for each name. It has everything in
// netio/client, the types that its signatures and fields reach, and a few other names that the
// manual shows. The rest of those types' packages belongs to the server, and may change.
package goapi
