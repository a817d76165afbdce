package bench

import (
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/perf/connect"
	"github.com/thronggrid/throng/bench/perf/floor"
	"github.com/thronggrid/throng/bench/perf/matches"
	"github.com/thronggrid/throng/bench/perf/peer"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/cmd/internal/cli"
)

// newFloor returns the hidden command that throng bench peer runs as its baseline.
func newFloor() *cobra.Command {
	return &cobra.Command{
		Use: peer.FloorCommand + " DIRECTORY", Hidden: true, Args: cobra.ExactArgs(1),
		Short: "Run a baseline server that only makes the system calls of writes and signals",
		RunE: func(cmd *cobra.Command, args []string) error {
			places, err := process.Loopback(1)
			if err != nil {
				return err
			}
			return floor.Serve(cmd.Context(), places[0].Client, args[0], func() {
				fmt.Fprintf(cmd.OutOrStdout(), "ready client=%s\n", places[0].Client)
			})
		},
	}
}

// newFloorRelay returns the hidden command that the playing population runs as its baseline.
func newFloorRelay() *cobra.Command {
	return &cobra.Command{
		Use: floor.RelayCommand, Hidden: true, Args: cli.NoArgs,
		Short: "Run a baseline server that only forwards inputs of a fixed size",
		RunE: func(cmd *cobra.Command, _ []string) error {
			places, err := process.Loopback(1)
			if err != nil {
				return err
			}
			// As in a node, loops that block in the kernel get additional threads.
			loops := runtime.GOMAXPROCS(0)
			if os.Getenv("GOMAXPROCS") == "" {
				runtime.GOMAXPROCS(2 * loops)
			}
			return floor.Relay(cmd.Context(), places[0].Client, loops, func() {
				fmt.Fprintf(cmd.OutOrStdout(), "ready client=%s\n", places[0].Client)
			})
		},
	}
}

// newTLSBare returns the hidden command that throng bench tls runs as its baseline.
func newTLSBare() *cobra.Command {
	const files = 2
	return &cobra.Command{
		Use: connect.BareCommand + " CERTIFICATE KEY", Hidden: true, Args: cobra.ExactArgs(files),
		Short: "Run a baseline server that only performs TLS handshakes",
		RunE: func(cmd *cobra.Command, args []string) error {
			cert, err := tls.LoadX509KeyPair(args[0], args[1])
			if err != nil {
				return err
			}
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				return err
			}
			fmt.Fprintf(cmd.OutOrStdout(), "ready client=%s\n", l.Addr())
			return connect.ServeBare(l, cert)
		},
	}
}

// newRelayBare returns the hidden command that throng bench match runs as its baseline.
func newRelayBare() *cobra.Command {
	return &cobra.Command{
		Use: matches.BareCommand, Hidden: true, Args: cobra.NoArgs,
		Short: "Run a baseline server that only forwards match messages",
		RunE: func(cmd *cobra.Command, _ []string) error {
			places, err := process.Loopback(1)
			if err != nil {
				return err
			}
			return matches.ServeBare(places[0].Client, func() {
				fmt.Fprintf(cmd.OutOrStdout(), "ready client=%s\n", places[0].Client)
			})
		},
	}
}
