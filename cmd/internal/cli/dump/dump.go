// Package dump implements "throng dump", which inspects a node's stored data without changing it.
// find.go detects the kind of data at a path, and out.go formats the output.
package dump

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/grid"
)

const help = `Inspect a node's stored data without changing it.

PATH is a backup, a data directory, or a part of one: data/log, data/records,
data/snapshots, a single snapshot or a .facts file.

The log and the record tables can only be read while the node is stopped.
Snapshots and .facts files can be read at any time.

All data is verified. If some is damaged, the command reports it, shows the rest
and exits with code 1. Lists are limited to 100 rows by default. With -o json,
each line is one object with a "type" field.

Player content (messages, metadata) is only counted, and secrets are never
shown.`

const example = `  throng dump data
  throng dump data/log
  throng dump --shard 1 --entries 700-800 data/log
  throng dump data/snapshots/0
  throng dump --slot 1234 data/snapshots/0/2-37.snap
  throng dump today.throng
  throng dump --table chat_messages data/records
  throng dump --shard 1 --limit 0 -o json today.throng | jq .digest`

// options holds the command's flags.
type options struct {
	output string
	limit  int // maximum rows per list, or 0 for all
	slot   int // -1 selects all slots
	shard  int // -1 selects all shards

	entries   string // FROM-TO range of log entries, or empty
	from, to  uint64
	tableName string // the table whose rows to list, or empty
}

// dumper holds the state of one run of the command.
type dumper struct {
	options
	printer
	fs    vfs.FS
	bar   *progress.Bar
	found bool // the slot given by --slot was found
}

// New returns the dump command.
func New() *cobra.Command {
	var f options
	cmd := &cobra.Command{
		Use:     "dump PATH",
		Short:   "Inspect a data directory, a snapshot or a backup",
		Long:    help,
		Example: example,
		Args:    cli.OneFile,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(); err != nil {
				return err
			}
			return f.run(cmd, args[0])
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&f.limit, "limit", 100, "maximum `rows` per list, or 0 for all")
	flags.IntVar(&f.slot, "slot", -1, "show only this `slot` and its contents")
	flags.IntVar(&f.shard, "shard", -1, "show only this `shard`, slot by slot")
	flags.StringVar(&f.entries, "entries", "",
		"show the log entries `from-to` with their commands")
	flags.StringVar(&f.tableName, "table", "",
		"show the rows of the record table with this `name`")
	cli.AddOutput(cmd, &f.output)
	return cmd
}

func (f *options) check() error {
	switch {
	case f.limit < 0:
		return exit.Usagef("--limit %d: want 1 or more rows, or 0 for all", f.limit)
	case f.slot < -1 || f.slot >= grid.Slots:
		return exit.Usagef("--slot %d: slots have the numbers 0 to %d", f.slot, grid.Slots-1)
	case f.shard < -1:
		return exit.Usagef("--shard %d: shards have the numbers 0 and up", f.shard)
	}
	if err := f.parseEntries(); err != nil {
		return err
	}
	return cli.CheckOutput(f.output)
}

// parseEntries parses --entries, which has the form "7", "7-9" or "7-".
func (f *options) parseEntries() (err error) {
	if f.entries == "" {
		return nil
	}
	from, to, isRange := strings.Cut(f.entries, "-")
	f.from, err = strconv.ParseUint(from, 10, 64)
	switch {
	case !isRange:
		f.to = f.from
	case to == "":
		f.to = math.MaxUint64
	case err == nil:
		f.to, err = strconv.ParseUint(to, 10, 64)
	}
	if err != nil || f.from > f.to {
		return exit.Usagef("--entries %q: want a range of log indexes, such as 700-800", f.entries)
	}
	return nil
}

func (f *options) run(cmd *cobra.Command, path string) error {
	bar := progress.New(cmd.ErrOrStderr(), "reading")
	defer bar.Clear()
	d := &dumper{options: *f, fs: vfs.Default, bar: bar,
		w: clearingWriter{cmd.OutOrStdout(), bar}, json: f.output == "json",
		damagesMax: f.limit}
	what, err := find(path)
	if err == nil {
		err = d.checkFlags(what)
	}
	if err == nil {
		err = what.dump(d)
	}
	return cmp.Or(err, d.end(path))
}

// checkFlags rejects flags that do not apply to the kind of data being dumped.
func (d *dumper) checkFlags(what *dumpable) error {
	for _, f := range []struct {
		name string
		set  bool
	}{{"slot", d.slot >= 0}, {"shard", d.shard >= 0}, {"entries", d.entries != ""},
		{"table", d.tableName != ""}} {
		if f.set && !slices.Contains(what.flags, f.name) {
			return exit.Usagef("--%s does not apply to %s (%s)",
				f.name, what.name, what.path)
		}
	}
	return nil
}

// readError handles a read error. It returns I/O errors, which end the command. Any other error is
// reported as damage, and the dump continues.
func (d *dumper) readError(err error) error {
	if _, ok := errors.AsType[*fs.PathError](err); ok {
		return err
	}
	d.damaged(err)
	return nil
}

// list applies --limit to a sequence of rows and counts the omitted ones.
type list struct {
	d           *dumper
	of          string
	shown, left int
}

func (d *dumper) list(of string) *list { return &list{d: d, of: of} }

// next counts one more output row, and reports whether that row is within --limit and should be
// printed.
func (l *list) next() bool {
	if l.d.limit > 0 && l.shown == l.d.limit {
		l.left++
		return false
	}
	l.shown++
	return true
}

// end prints how many rows --limit omitted, and how to see them.
func (l *list) end() {
	if l.left == 0 {
		return
	}
	how := fmt.Sprintf("--limit %d, or --limit 0 for all", l.shown+l.left)
	if l.d.json {
		l.d.object("more", []field{{"of", l.of}, {"left", l.left}, {"see", how}})
		return
	}
	l.d.say("more", fmt.Sprintf("… and %d more of these: see them with %s", l.left, how))
}

// clearingWriter is a writer that clears the progress bar before each write, because both may share
// a terminal.
type clearingWriter struct {
	io.Writer
	bar *progress.Bar
}

func (b clearingWriter) Write(p []byte) (int, error) {
	b.bar.Clear()
	return b.Writer.Write(p)
}

// dumpable is a file or directory that the command can dump.
type dumpable struct {
	name  string // describes the data in error messages, such as "a snapshot"
	path  string
	flags []string // names of the filter flags, such as "slot", that apply to this data
	dump  func(*dumper) error
}

// headBytes is the number of leading bytes that identify a file's format.
const headBytes = 8

// headOf returns the first bytes of a file, fewer if it is shorter.
func headOf(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, headBytes))
}
