// Package serverflags defines the flags that select the server for "throng bench" and "throng
// demo", and checks the open file limit.
package serverflags

import (
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/listen"
)

// WithoutRates is help text for benchmarks that need the server's rate limits disabled.
const WithoutRates = "; it needs --session-requests-per-second 0 --user-requests-per-second 0"

// Add registers the flags that select a server. The needs argument is appended to the help text of
// --addr.
func Add(cmd *cobra.Command, s *process.Selection, needs string) {
	flags := cmd.Flags()
	flags.StringVar(&s.Addr, "addr", "",
		"`host:port` of a running server to use "+
			"(default: start one in a temporary directory)"+needs)
	flags.StringVar(&s.ServerKeyFile, "server-key-file", "",
		"with --addr: `file` containing the server key")
	flags.BoolVar(&s.TLS, "tls", false, "with --addr: connect with TLS")
	flags.StringVar(&s.TLSCAFile, "tls-ca-file", "",
		"with --addr: connect with TLS and trust the certificates in this `file` (default: the "+
			"system's roots)")
	AddDir(cmd, &s.Own)
}

// AddDir registers --dir, the location of a temporary server's data.
func AddDir(cmd *cobra.Command, o *process.Own) {
	cmd.Flags().StringVar(&o.Dir, "dir", "",
		"parent `directory` for temporary data (default: the system's temporary directory)")
}

// AddEnv registers --env, whose values are for process.Isolate.
func AddEnv(cmd *cobra.Command, variables *[]string) {
	cmd.Flags().StringArrayVar(variables, "env", nil,
		"environment variable to keep (`NAME`) or set (NAME=VALUE), such as a THRONG_ setting")
}

// filesReserve is the number of file descriptors that a benchmark needs besides its connections.
const filesReserve = 200

// CheckFiles returns a usage error if the open file limit is too low for the given number of
// connections. Set own if the benchmark starts its own server, which inherits the limit and needs
// extra descriptors.
func CheckFiles(flag string, connections int, own bool) error {
	most, err := listen.RaiseFiles()
	if err != nil {
		return err
	}
	need := uint64(connections) + filesReserve
	if own {
		need = uint64(connections) + listen.FilesReserve
	}
	if need > most {
		return exit.Usagef("%s %d: needs a limit of %d open files, but the limit is %d: run "+
			"'ulimit -n %d', or choose fewer", flag, connections, need, most, need)
	}
	return nil
}
