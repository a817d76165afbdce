package admin

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard"
)

const reshardHelp = `Add shards, remove shards or move slots between them, without interrupting
service. Requests for a slot wait briefly while it switches shards; players see
no errors.

The command shows the plan and asks for confirmation. The migration then runs in
the background. Follow it with 'throng admin watch', and control it with
'pause', 'resume' and 'cancel'. Even if nodes fail meanwhile, each slot is
served by exactly one shard and reaches its destination. A plan that does not
fit on a node's disk is refused, also with --dry-run.

The migration goes as fast as the latency of players' writes allows. --rate sets
a fixed speed instead, also for later migrations, until you set --rate 0.`

// rateMin is the lowest migration rate, in bytes per second. A slower migration would not finish.
const rateMin = 64 << 10

// reshardFlags holds the flags of "throng admin reshard".
type reshardFlags struct {
	adminclient.Command
	add, to     int
	remove      []int
	slots, rate string
	rebalance   bool
	yes, dry    bool
	query       url.Values // URL parameters of the reshard request; empty if only --rate is given
	bytes       int64      // the value of --rate, in bytes per second
}

func newReshard() *cobra.Command {
	o := reshardFlags{to: -1}
	cmd := &cobra.Command{
		Use: "reshard", Short: "Add or remove shards, or move slots between them",
		Long: reshardHelp, Args: cli.NoArgs,
		Example: `  throng admin reshard --add-shards 4 --dry-run
  throng admin reshard --remove-shard 3 --yes
  throng admin reshard --slots 0-99 --to 2 --rate 10MiB
  throng admin reshard --rate 100MiB`,
		PreRunE: func(*cobra.Command, []string) (err error) {
			o.query, err = o.readFlags()
			return err
		},
	}
	o.Join(cmd, func(cmd *cobra.Command, _ []string) error { return o.run(cmd) })
	f := cmd.Flags()
	f.IntVar(&o.add, "add-shards", 0,
		"`number` of shards to add; each gets an equal share of the slots")
	f.IntSliceVar(&o.remove, "remove-shard", nil, "remove the shards with these `numbers`")
	f.StringVar(&o.slots, "slots", "", "move the slots `FIRST-LAST` to the shard given by --to")
	f.IntVar(&o.to, "to", -1, "`number` of the destination shard for --slots")
	f.BoolVar(&o.rebalance, "rebalance", false, "spread the slots evenly over the shards")
	f.StringVar(&o.rate, "rate", "", "usual `size` that a node sends per second, such as "+
		"10MiB; without other flags, applies to the running migration")
	f.BoolVar(&o.dry, "dry-run", false, "only show the plan")
	f.BoolVar(&o.yes, "yes", false, "skip the confirmation prompt")
	completeFlags(cmd, completer(&o.Client, shardChoices), "to", "remove-shard")
	return cmd
}

// readFlags validates the flags and converts them to the URL parameters of the reshard request.
func (o *reshardFlags) readFlags() (q url.Values, err error) {
	if o.rate != "" {
		if o.bytes, err = config.ParseSize(o.rate); err != nil || o.bytes < 0 {
			return nil, exit.Usagef("--rate %s: want a size, such as 10MiB", cli.Quote(o.rate))
		}
		if o.bytes > 0 && o.bytes < rateMin {
			return nil, exit.Usagef("--rate %s is %d bytes per second: want at least 64KiB",
				cli.Quote(o.rate), o.bytes)
		}
	}
	if err := o.checkFlags(); err != nil {
		return nil, err
	}
	q = url.Values{}
	if o.add != 0 {
		q.Set("add", strconv.Itoa(o.add))
	}
	if len(o.remove) > 0 {
		var all []string
		for _, n := range o.remove {
			all = append(all, strconv.Itoa(n))
		}
		q.Set("remove", strings.Join(all, ","))
	}
	if o.slots != "" {
		q.Set("slots", o.slots)
	}
	if o.rebalance {
		q.Set("balance", "1")
	}
	alone := len(q) == 0 && o.rate != "" && !o.dry
	if len(q) != 1 && !alone || o.slots == "" && o.to >= 0 {
		return nil, exit.Usagef("want one of --add-shards N, --remove-shard ID, --slots " +
			"FIRST-LAST --to ID, or --rebalance")
	}
	if o.slots != "" {
		q.Set("to", strconv.Itoa(o.to))
	}
	return q, nil
}

// checkFlags rejects flag values that are invalid for any cluster.
func (o *reshardFlags) checkFlags() error {
	if o.add < 0 {
		return exit.Usagef("--add-shards %d: want a positive number", o.add)
	}
	for _, n := range o.remove {
		if n < 0 || n >= shard.ShardsMax {
			return exit.Usagef("--remove-shard %d: want a number that 'throng admin shards' shows",
				n)
		}
	}
	if o.to < -1 || o.to >= shard.ShardsMax {
		return exit.Usagef("--to %d: want a number that 'throng admin shards' shows", o.to)
	}
	if o.slots == "" {
		return nil
	}
	first, last, is := strings.Cut(o.slots, "-")
	if !is {
		last = first
	}
	a, errA := strconv.ParseUint(first, 10, 16)
	b, errB := strconv.ParseUint(last, 10, 16)
	switch {
	case errA != nil || errB != nil || b < a || b >= grid.Slots:
		return exit.Usagef("--slots %s: want FIRST-LAST, from 0 to %d", cli.Quote(o.slots),
			grid.Slots-1)
	case o.to < 0:
		return exit.Usagef("--slots requires --to, the number of the destination shard")
	}
	return nil
}

func (o *reshardFlags) run(cmd *cobra.Command) error {
	if len(o.query) == 0 {
		return o.changeRate(cmd)
	}
	p, err := fetch[admin.Plan](cmd.Context(), &o.Client, http.MethodPost,
		"/admin/reshard?"+o.query.Encode(), "the plan")
	if err != nil {
		return err
	}
	err = o.Print(cmd, p, func(w io.Writer) error { return printPlan(w, p) })
	if err != nil || o.dry {
		return err
	}
	if p.Moves == 0 && o.add == 0 && len(o.remove) == 0 {
		return o.setRate(cmd.Context())
	}
	if !o.yes {
		if err := cli.Confirm(cmd, "\nMove them?"); err != nil {
			return err
		}
	}
	o.query.Set("version", strconv.FormatUint(p.Version, 10))
	if err := o.Do(cmd.Context(), "/admin/reshard?"+o.query.Encode(), seeMoves); err != nil {
		return err
	}
	if err := o.setRate(cmd.Context()); err != nil {
		return fmt.Errorf("the migration started, but its rate could not be changed: %w", err)
	}
	fmt.Fprintln(cmd.ErrOrStderr(), o.startedText(cmd.Context()))
	return nil
}

// changeRate runs the command if --rate is its only flag.
func (o *reshardFlags) changeRate(cmd *cobra.Command) error {
	if err := o.setRate(cmd.Context()); err != nil {
		return err
	}
	text := "migrations now adjust their own rate"
	if o.bytes > 0 {
		text = fmt.Sprintf("each node now sends %s per second during migrations", o.rate)
	}
	fmt.Fprintln(cmd.ErrOrStderr(), text)
	return nil
}

func (o *reshardFlags) startedText(ctx context.Context) string {
	m, err := fetchMoves(ctx, &o.Client)
	switch {
	case err != nil:
		return "migration accepted: follow it with 'throng admin watch'"
	case m.Paused && m.Left > 0:
		return "migration accepted, but paused: no slot moves until 'throng admin resume'"
	}
	return "migration started: follow it with 'throng admin watch'"
}

// setRate sets how many bytes per second each node may send during a migration. It does nothing
// without --rate.
func (o *reshardFlags) setRate(ctx context.Context) error {
	if o.rate == "" {
		return nil
	}
	return o.Do(ctx, fmt.Sprintf("/admin/moves?rate=%d", o.bytes), seeMoves)
}

func printPlan(w io.Writer, p *admin.Plan) error {
	t := cli.NewTable(w)
	fmt.Fprintln(t, "shard\tslots\tslots after\tbytes\tbytes after\t")
	for i := range p.Shards {
		s := &p.Shards[i]
		note := ""
		switch {
		case s.New:
			note = "new"
		case s.Ends:
			note = "ends"
		}
		fmt.Fprintf(t, "%d\t%d\t%d\t%s\t%s\t%s\n", s.Shard, s.Slots, s.After, mib(s.Bytes),
			mib(s.BytesAfter), note)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	moves := fmt.Sprintf("%d slots move", p.Moves)
	if p.Moves == 1 {
		moves = "1 slot moves"
	}
	_, err := fmt.Fprintf(w, "\n%s, with about %s\n", moves, mib(p.Bytes))
	return err
}

func mib(bytes uint64) string { return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20)) }
