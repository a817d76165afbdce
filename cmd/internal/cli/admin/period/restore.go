package period

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/backup"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin/period"
)

const restoreHelp = `Put back every damaged period that a backup has. The deletions,
renames, bans and corrections since the backup are applied to it. Nothing else
is changed. Run it on one node that cannot read the period; the other replicas
then copy it.

FILE may also be the s3:// URL of one backup, or a node's backup_url, which
selects the latest scheduled backup that has each period. With --checkpoint
instead, the node reads the copy that its database has kept. The command needs
temporary space for one shard's periods, and for the damaged ones.

A backup that is older than the damaged file may undo deletions of players,
renames, bans and corrections. It is refused without --accept-older, and also
while a replica has, or may have, an intact copy.

--dry-run only checks which periods the backup has, and not whether it is older.
The exit code is 1 if any selected period is not restored.`

type restoreCommand struct {
	command
	request period.RestoreRequest // its flags
	board   string
	failed  []*outcome // the requests that have failed so far
}

func newRestore() *cobra.Command {
	var c restoreCommand
	cmd := &cobra.Command{
		Use: "restore [FILE]", Short: "Put damaged periods back from a backup", Long: restoreHelp,
		Args: cli.OptionalArg("give one backup"),
		Example: `  throng admin period restore yesterday.throng
  throng admin period restore s3://my-bucket/game --dry-run
  throng admin period restore yesterday.throng --data-dir data
  throng admin period restore --checkpoint`,
	}
	c.setUp(cmd, c.run)
	flags := cmd.Flags()
	flags.StringVar(&c.board, "board", "", "restore only the periods of the board with this `name`")
	flags.BoolVar(&c.readOnly, "dry-run", false, "only show what the backup has")
	flags.BoolVar(&c.request.Checkpoint, "checkpoint", false,
		"restore from the database's checkpoint instead of a backup")
	flags.BoolVar(&c.request.AcceptOlder, "accept-older", false,
		"accept a copy that may bring back deleted players or old names")
	flags.BoolVar(&c.request.IgnoreUnavailable, "ignore-unavailable", false,
		"with --accept-older, "+ignoreUsage)
	return cmd
}

// restoredJSON is the output of the restore command. The JSON names are stable.
type restoredJSON struct {
	Periods []outcome `json:"periods"`
	DryRun  bool      `json:"dry_run"`
}

// outcome is the result for one gap. In a dry run, Restored means that the backup has the period.
type outcome struct {
	period.Gap
	From     string `json:"from"`
	Restored bool   `json:"restored"`
	Error    string `json:"error,omitempty"`
}

func (o *outcome) end(err error) {
	o.Restored = err == nil
	o.Error = ""
	if err != nil {
		o.Error = err.Error()
	}
}

func (c *restoreCommand) run(cmd *cobra.Command, t target, args []string) error {
	if c.request.Checkpoint == (len(args) == 1) {
		return exit.Usagef("give either a backup or --checkpoint")
	}
	if c.request.Checkpoint && c.readOnly {
		return exit.Usagef("--dry-run needs a backup; it does not work with --checkpoint")
	}
	gaps, err := t.Gaps(cmd.Context())
	if err != nil {
		return err
	}
	all := []outcome{}
	for _, g := range gaps {
		if c.board == "" || g.Board == c.board {
			all = append(all, outcome{Gap: g})
		}
	}
	if len(all) == 0 && len(gaps) > 0 {
		return fmt.Errorf("the board %s has no damaged period; see 'throng admin period list'",
			cli.Quote(c.board))
	}
	if c.request.Checkpoint {
		c.fromCheckpoint(cmd, t, all)
	} else if err := c.fromBackups(cmd, t, args[0], all); err != nil {
		return err
	}
	err = c.Print(cmd, restoredJSON{all, c.readOnly}, func(w io.Writer) error {
		return c.printOutcomes(w, all)
	})
	if slices.ContainsFunc(all, func(o outcome) bool { return !o.Restored }) {
		return cmp.Or(err, errors.New("not every period was restored"))
	}
	return err
}

func (c *restoreCommand) fromCheckpoint(cmd *cobra.Command, t target, all []outcome) {
	for i := range all {
		all[i].From = "the checkpoint"
		c.putBack(cmd, t, &all[i], io.NewSectionReader(strings.NewReader(""), 0, 0))
	}
}

// fromBackups chooses a backup for each gap, and reads each chosen backup once.
func (c *restoreCommand) fromBackups(
	cmd *cobra.Command, t target, source string, all []outcome,
) error {
	var files []string
	byFile := map[string][]*outcome{}
	for i := range all {
		file, err := backup.ChooseSource(cmd.Context(), source, all[i].ID())
		if err != nil {
			return err
		}
		if byFile[file] == nil {
			files = append(files, file)
		}
		all[i].From = file
		byFile[file] = append(byFile[file], &all[i])
	}
	for _, file := range files {
		c.fromBackup(cmd, t, file, byFile[file])
	}
	return nil
}

func (c *restoreCommand) fromBackup(cmd *cobra.Command, t target, file string, all []*outcome) {
	copies := newCopies()
	defer copies.close()
	for _, o := range all {
		copies.want(o.ID())
	}
	readErr := copies.read(cmd, file)
	for _, o := range all {
		encoded := copies.get(o.ID())
		switch {
		case readErr != nil:
			o.end(readErr)
		case encoded == nil:
			o.end(fmt.Errorf("%s does not have this period: use a backup from after its end and "+
				"before the damage", file))
		case c.readOnly:
			o.end(nil)
		default:
			c.putBack(cmd, t, o, encoded)
		}
	}
}

func (c *restoreCommand) putBack(
	cmd *cobra.Command, t target, o *outcome, encoded *io.SectionReader,
) {
	q := c.request
	q.Selection = period.Selection{Board: o.Board, End: o.End}
	q.Key = o.Key
	_, err := t.restore(cmd.Context(), &q, encoded)
	o.end(err)
	if err != nil {
		c.failed = append(c.failed, o)
	} else if len(c.failed) > 0 {
		c.noteSaved(cmd, t, o.Shard)
	}
}

// noteSaved corrects the earlier outcomes of a shard that has just saved a snapshot. In a data
// directory of a release before 0.7.0, a period that is back may not be saved until the shard's
// other gaps have ended too.
func (c *restoreCommand) noteSaved(cmd *cobra.Command, t target, shard int) {
	left, err := t.Gaps(cmd.Context())
	if err != nil {
		return // the earlier errors stand
	}
	for _, o := range c.failed {
		isDamaged := slices.ContainsFunc(left, func(g period.Gap) bool { return g.ID() == o.ID() })
		if o.Shard == shard && !isDamaged {
			o.end(nil)
		}
	}
}

func (c *restoreCommand) printOutcomes(w io.Writer, all []outcome) error {
	var text strings.Builder
	if len(all) == 0 {
		fmt.Fprintln(&text, noDamage)
	}
	for _, o := range all {
		switch {
		case !o.Restored:
			fmt.Fprintf(&text, "cannot restore %v: %s\n", o.ID(), cli.Plain(o.Error))
		case c.readOnly:
			fmt.Fprintf(&text, "would restore %v from %s, unless it is older than the "+
				"damaged file\n", o.ID(), o.From)
		default:
			fmt.Fprintf(&text, "restored %v from %s\n", o.ID(), o.From)
		}
	}
	_, err := io.WriteString(w, text.String())
	return err
}
