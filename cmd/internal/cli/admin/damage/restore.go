package damage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	backups "github.com/thronggrid/throng/cmd/internal/cli/backup"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
	"github.com/thronggrid/throng/shard/host"
)

const restoreHelp = `Return some collections of some players to a backup's state, while the game
runs. Objects that the backup lacks are deleted. Wallets, bans and everything
else stay. Players who were deleted or created since the backup are skipped.

BACKUP is a file or an s3:// URL that 'throng backup list' prints. It is read on
this machine, and must have records. The command can be repeated.`

func newRestore() *cobra.Command {
	var r restorer
	cmd := &cobra.Command{Use: "restore BACKUP", Short: "Restore players' objects from a backup",
		Long: restoreHelp, Args: cli.OneFile, Example: "  throng admin damage restore " +
			"before.throng --players players.csv --collection saves --dry-run"}
	f := cmd.Flags()
	players := f.String("players", "", "text or CSV `file` of players, as for a gift")
	f.StringArrayVar(&r.batch.Collections, "collection", nil,
		"a collection's `name`; may be repeated")
	f.BoolVar(&r.batch.Preview, "dry-run", false, "only show the changes")
	return adminclient.NewCommand(cmd,
		func(cmd *cobra.Command, t *adminclient.Client, a []string) (game.RestoredPlayers, error) {
			if *players == "" || len(r.batch.Collections) == 0 {
				return r.done, exit.Usagef("give --players and --collection")
			}
			users, err := readPlayers(cmd, t, *players)
			if err != nil {
				return r.done, err
			}
			for _, user := range users {
				r.waiting = append(r.waiting, game.SavedPlayer{User: user})
			}
			slices.SortFunc(r.waiting, func(a, b game.SavedPlayer) int {
				return compare(a, b.User)
			})
			r.ctx, r.node = cmd.Context(), t
			bar := progress.New(cmd.ErrOrStderr(), "reading the backup")
			defer bar.Clear()
			_, err = backups.OpenSource(cmd, a[0], bar, r.read)
			return r.done, err
		}, r.print)
}

func (r *restorer) print(w io.Writer, done game.RestoredPlayers) {
	fmt.Fprintf(w, "the backup is from %s\nplayer\twritten\tdeleted\tskipped\n",
		r.batch.Backup.Format(time.RFC3339))
	changed := 0
	for _, p := range done.Players {
		changed += min(p.Written+p.Deleted, 1)
		fmt.Fprintf(w, "%s\t%d\t%d\t%s\n", grid.ID(p.User), p.Written, p.Deleted,
			cli.Dash(cli.Cell(p.Skipped)))
	}
	printTotal(w, r.batch.Preview, changed)
}

// restorer reads a backup once, and holds only one batch of players' objects at a time.
type restorer struct {
	ctx     context.Context
	node    *adminclient.Client
	waiting []game.SavedPlayer // in the order of the backup's rows
	batch   game.RestoreRequest
	bytes   int
	done    game.RestoredPlayers
}

const batchBytes = 4 << 20

func compare(p game.SavedPlayer, user route.ID) int { return bytes.Compare(p.User[:], user[:]) }

func (r *restorer) read(from *backup.Reader) (err error) {
	r.batch.Backup = time.UnixMicro(from.Made()).UTC()
	if err := cmp.Or(from.Next(), checkRecords(from)); err != nil {
		return err
	}
	for err = from.Next(); err == nil && from.Part().Kind != backup.KindRecords; err = from.Next() {
		if from.Part().Kind != backup.KindShard {
			continue
		}
		if _, err := datadir.Scratch().ReadDigest(from, r.findAccounts); err != nil {
			return err
		}
	}
	if err != nil {
		return err
	}
	found := false
	_, _, err = from.ReadRows(func(t *record.Table) error {
		found = found || t.Name == storage.Objects.Name
		return nil
	}, r.row)
	if err == nil && !found {
		err = errNoRecords
	}
	for err == nil && len(r.waiting) > 0 {
		err = r.finishPlayer()
	}
	return err
}

var errNoRecords = errors.New("the backup has no records: use a scheduled one with " +
	"backup_records, or one from 'throng backup --with-records'")

// checkRecords refuses a backup whose tables are empty because the records were in a database.
func checkRecords(from *backup.Reader) error {
	n, err := from.Node()
	has := func(key string) bool {
		return slices.ContainsFunc(n.Settings, func(s backup.Setting) bool { return s.Key == key })
	}
	if has(host.DatabaseSetting) && !has(host.RecordsSetting) {
		return errNoRecords
	}
	return err
}

func (r *restorer) findAccounts(_ int, s *slot.Slot) {
	s.State(&account.Feature).(*account.Accounts).Export(func(x *account.Account) {
		if i, listed := slices.BinarySearchFunc(r.waiting, route.ID(x.User), compare); listed {
			r.waiting[i].Created = time.UnixMicro(x.CreatedMicros())
		}
	}, func(grid.ID) {})
}

func (r *restorer) row(t *record.Table, row *record.Row) error {
	for t.Name == storage.Objects.Name && len(r.waiting) > 0 {
		p := &r.waiting[0]
		if order := compare(*p, route.ID(row.Key[0].UUID())); order < 0 {
			if err := r.finishPlayer(); err != nil {
				return err
			}
			continue
		} else if order > 0 || !slices.Contains(r.batch.Collections, row.Key[1].Text()) {
			break
		}
		o, err := storage.Exported(row)
		p.Objects = append(p.Objects, game.SavedObject{Collection: o.Collection, Key: o.Key,
			Value: []byte(o.Value), Read: int(o.Read), Write: int(o.Write)})
		r.bytes += row.Bytes()
		return err
	}
	return nil
}

// finishPlayer adds the first waiting player to the batch, and sends a full or last batch.
func (r *restorer) finishPlayer() error {
	r.batch.Players = append(r.batch.Players, r.waiting[0])
	r.waiting[0], r.waiting = game.SavedPlayer{}, r.waiting[1:]
	if len(r.waiting) > 0 && len(r.batch.Players) < route.PageMax && r.bytes < batchBytes {
		return nil
	}
	reply, err := adminclient.Resend(r.ctx, r.node, game.RestoreObjects, &r.batch)
	r.done.Players, r.batch.Players, r.bytes = append(r.done.Players, reply.Players...), nil, 0
	return unfinished(err)
}
