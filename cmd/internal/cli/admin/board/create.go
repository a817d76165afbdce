package board

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

const createHelp = `Create a leaderboard. Its settings cannot be changed afterwards.

If the board already exists with the same settings, the command succeeds, so
scripts can run it on every start. If the settings differ, it lists the
differences and changes nothing.

A schedule is a five-field cron expression in UTC (minute, hour, day of month,
month, day of week), or one of @hourly, @daily, @weekly, @monthly and @yearly.
Each reset starts a new, empty period. Past periods stay readable, unless --keep
limits their time.`

// creation holds the flags of "board create".
type creation struct {
	command
	leaderboard.CreateRequest
	sort, operator, keep string
}

func newCreate() *cobra.Command {
	var c creation
	cmd := &cobra.Command{
		Use: "create NAME", Short: "Create a leaderboard", Long: createHelp,
		Example: `  throng admin board create best
  throng admin board create "fastest laps" --sort ascending
  throng admin board create weekly --operator incr --schedule '0 0 * * MON'`,
	}
	c.setUp(cmd, c.run)
	flags := cmd.Flags()
	flags.StringVar(&c.sort, "sort", "descending",
		"sort `order`: descending or ascending")
	flags.StringVar(&c.operator, "operator", "best",
		"`operator` that combines a new score with the existing one: best, set, incr or decr")
	flags.BoolVar(&c.Authoritative, "authoritative", false,
		"allow only your backend to submit and remove scores")
	flags.StringVar(&c.Schedule, "schedule", "", "cron `schedule` for resets (default never)")
	flags.StringVar(&c.keep, "keep", "all",
		"`duration` for which past periods stay readable, such as 28d or 12h")
	flags.StringVar(&c.Metadata, "metadata", "",
		"custom `text` to store with the board, such as JSON")
	flags.IntVar(&c.Stripes, "stripes", 1,
		"`number` of slots to spread the records over, for a board that is too busy for one")
	flags.BoolVar(&c.Unranked, "unranked", false,
		"omit the rank from replies to writes, like a Nakama board with ranks disabled")
	return cmd
}

// read parses --sort, --operator and --keep.
func (c *creation) read() (err error) {
	if c.Sort, err = leaderboard.ParseSort(c.sort); err != nil {
		return exit.Usagef("--sort %q: want descending or ascending", c.sort)
	}
	if c.Operator, err = leaderboard.ParseOperator(c.operator); err != nil {
		return exit.Usagef("--operator %q: want best, set, incr or decr", c.operator)
	}
	if c.keep == "all" {
		if c.Schedule != "" {
			c.Keep = leaderboard.KeepForever // for a node of 0.7.0, 0 means no past periods
		}
		return nil
	}
	c.Keep, err = config.ParseDuration(c.keep)
	if err != nil || c.Keep%time.Second != 0 {
		return exit.Usagef("--keep %q: want all, or whole seconds such as 28d or 12h", c.keep)
	}
	if c.Keep == 0 && c.Schedule != "" {
		c.Keep = time.Second // the shortest time, because 0 would keep all periods
	}
	return nil
}

func (c *creation) run(cmd *cobra.Command, name string) error {
	if err := c.read(); err != nil {
		return err
	}
	c.Board = name
	reply, err := adminclient.Call(cmd.Context(), &c.Client, leaderboard.Create, &c.CreateRequest)
	switch {
	case fault.CodeOf(err) == fault.AlreadyExists:
		return c.differs(cmd, err)
	case err != nil:
		return err
	case c.JSON():
		return cli.PrintJSON(cmd.OutOrStdout(), struct {
			Board   string `json:"board"`
			Created bool   `json:"created"`
		}{name, reply.Created})
	case reply.Created:
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "board %s is created\n", cli.Quote(name))
	default:
		_, err = fmt.Fprintf(cmd.OutOrStdout(),
			"board %s already exists with the same settings\n", cli.Quote(name))
	}
	return err
}

// differs returns an error that lists how the existing board differs from the requested settings.
func (c *creation) differs(cmd *cobra.Command, refused error) error {
	is, err := adminclient.Call(cmd.Context(), &c.Client, leaderboard.Info,
		&leaderboard.InfoRequest{Board: c.Board})
	if err != nil {
		return refused
	}
	var others []string
	for _, s := range []struct {
		name      string
		is, asked any
	}{
		{"sort", is.Sort, c.Sort},
		{"operator", is.Operator, c.Operator},
		{"authoritative", is.Authoritative, c.Authoritative},
		{"schedule", is.Schedule, c.Schedule},
		{"metadata", is.Metadata, c.Metadata},
		{"stripes", is.Stripes, max(1, c.Stripes)},
		{"unranked", is.Unranked, c.Unranked},
	} {
		if s.is != s.asked {
			others = append(others, fmt.Sprintf("it has --%s %.128q, but you asked for %.128q",
				s.name, fmt.Sprint(s.is), fmt.Sprint(s.asked)))
		}
	}
	return fmt.Errorf("board %s already exists with different settings: %s",
		cli.Quote(c.Board), strings.Join(others, "; "))
}
