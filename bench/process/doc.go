// Package process starts, kills and restarts servers, and measures their CPU time and memory.
//
// A Process is any child process. A Throng is a Throng server, which keeps its data directory and
// port across restarts. A Host is one such server in a temporary Scratch directory, and a Cluster
// is several. The types Own and Selection choose the server that a benchmark uses.
//
// Each child has its own process group, so Ctrl-C reaches only the benchmark, which then cleans up.
// On Linux, the kernel kills the children of a benchmark that dies.
//
// Children inherit this process's environment, so a benchmark or demo first calls Isolate.
//
// Methods are safe for concurrent use, except for Throng's Start, Kill and Stop.
package process
