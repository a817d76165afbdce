package bench

import (
	"fmt"
	"net"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/bench/perf/nakama"
)

const nakamaHelp = `Compare Throng with a running Nakama on twelve workloads, using the same client
and the same modules. Throng runs on its embedded store and on PostgreSQL. The
servers take turns, and every answer is checked. The report gives the rate, the
p99 latency and the CPU time per operation, including the database's. Takes
about 11 minutes, and needs Linux and an installed PostgreSQL.

First start Nakama on this machine with the benchmark's modules. Give it a new
database, because the run leaves its accounts and their data there:

  throng bench peer nakama --write-modules ./modules
  nakama migrate up --database.address USER@127.0.0.1:5432/DB
  export NAKAMA_TELEMETRY=0
  nakama --database.address USER@127.0.0.1:5432/DB --runtime.path ./modules \
    --socket.address 127.0.0.1 --console.address 127.0.0.1 --logger.level warn

docs/operate/compare-nakama.md describes the method and the report.`

func newNakama() *cobra.Command {
	o := nakama.Defaults()
	c := newCommand("peer nakama", o.Run, "Compare CPU time, rate and latency with Nakama",
		nakamaHelp, "--addr 127.0.0.1:7350 -o json --report ./report",
		"--servers embedded --only friends --profile --report .")
	f := c.Flags()
	f.StringVar(&o.Addr, "addr", o.Addr, "`host:port` of Nakama's HTTP API")
	f.StringVar(&o.Key, "key", o.Key, "Nakama's server `key`")
	c.intFlag(&o.PID, "pid", 0, unlimited, "Nakama's process `id` (default: found by its port)")
	c.intFlag(&o.DatabasePID, "database-pid", 0, unlimited,
		"`id` of the main process of Nakama's PostgreSQL (default: found by its connections)")
	f.StringSliceVar(&o.Servers, "servers", o.Servers, "comma-separated `servers` to measure")
	f.StringSliceVar(&o.Only, "only", nil,
		"comma-separated `workloads` to measure, out of "+strings.Join(nakama.Workloads(), ", "))
	c.intFlag(&o.Accounts, "accounts", nakama.AccountsMin, 1_000_000, "`number` of accounts")
	c.intFlag(&o.Rounds, "rounds", 1, unlimited, "`number` of turns per server and workload")
	c.secondsFlag(&o.Seconds, "`seconds` to measure each turn at full speed, and at a fixed rate")
	f.StringVar(&o.Report, "report", "", "`directory` for nakama.json and the plot cpu.svg")
	f.BoolVar(&o.Profile, "profile", false,
		"also save Throng's CPU profile of each workload in the --report directory")
	modules := f.String("write-modules", "", "write Nakama's modules to this `directory` and exit")
	c.check(func() error { return oneOf("servers", nakama.Defaults().Servers, o.Servers...) })
	c.check(func() error { return oneOf("only", nakama.Workloads(), o.Only...) })
	c.reject("--servers: want at least one server", func() bool { return len(o.Servers) == 0 })
	c.reject("--profile needs --report", func() bool { return o.Profile && o.Report == "" })
	c.reject("--addr: want host:port", func() bool {
		_, _, err := net.SplitHostPort(o.Addr)
		return err != nil
	})
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if !f.Changed("write-modules") {
			err := c.execute(cmd, args)
			if err == nil && cmd.Flag("output").Value.String() != "json" {
				_, err = fmt.Fprint(cmd.OutOrStdout(), o.Summary)
			}
			return err
		}
		if err := nakama.WriteModules(*modules); err != nil {
			return fmt.Errorf("--write-modules: %w", err)
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "start Nakama with --runtime.path %s\n", *modules)
		return nil
	}
	return c.Command
}
