package damage

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	backups "github.com/thronggrid/throng/cmd/internal/cli/backup"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/progress"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

const restoreHelp = `Return the objects that some code has written or deleted to a backup's state,
while the game runs. Select the code as for 'list'. --players and --collection
narrow that. --board restores a board's touched scores, and then objects only if
you also give --collection.

With only --players and --collection, the players' whole collections return.

Objects and scores that the backup does not have are deleted. Objects that a
purchase or a refund has changed since the backup stay, and are listed. If the code
has overwritten them since, they are listed as not repaired. Goods that were
bought with currency are taken back, and listed with their price.

What staff have changed since the backup stays, and is listed. If the code has
overwritten their removal or corrected score, the state that they left returns.

Deleted players are skipped, and for whole collections also those who have
registered since the backup.

BACKUP is a file or an s3:// URL that 'throng backup list' prints, from before
the damage. Given a backup_url, the command chooses the last such backup. It is
read on this machine, and must have records. The command can be repeated.`

// restorer holds the flags of "restore", and what they select.
type restorer struct {
	filter      filterFlags
	players     string
	collections []string
	boards      []string
	yes         bool
	request     game.RestoreRequest // without players

	cmd     *cobra.Command
	node    *adminclient.Client
	whole   []route.ID        // the players whose whole collections are restored
	touches []game.FoundTouch // otherwise, what is restored
	began   time.Time         // when the damage began, or zero if that is unknown
	// suspect is when any function of the selected versions first wrote to one of the targets.
	suspect time.Time
}

func newRestore() *cobra.Command {
	var r restorer
	cmd := &cobra.Command{Use: "restore BACKUP", Short: "Restore objects and scores from a backup",
		Long: restoreHelp, Args: cli.OneFile,
		Example: "  throng admin damage restore s3://my-bucket/game --version 7 --dry-run\n" +
			"  throng admin damage restore before.throng --version 7 --board weekly\n" +
			"  throng admin damage restore before.throng --players players.csv --collection saves"}
	f := cmd.Flags()
	r.filter.add(f)
	f.StringVar(&r.players, "players", "", "text or CSV `file` of players, as for a gift")
	f.StringArrayVar(&r.collections, "collection", nil, "a collection's `name`; may be repeated")
	f.StringArrayVar(&r.boards, "board", nil, "a board's `name`; may be repeated")
	f.BoolVar(&r.request.OverwritePurchases, "overwrite-purchases", false,
		"also restore the objects that a later purchase or refund has changed")
	f.BoolVar(&r.request.OverwriteDecisions, "overwrite-decisions", false,
		"also restore the objects and scores that staff have changed since the backup")
	f.BoolVar(&r.request.Preview, "dry-run", false, "only show the changes")
	f.BoolVar(&r.yes, "yes", false, "do not ask for confirmation")
	cli.MarkChoosesPlayers(f, "players")
	return adminclient.NewCommand(cmd, r.run, r.print)
}

func (r *restorer) run(
	cmd *cobra.Command, t *adminclient.Client, args []string,
) (none game.RestoredPlayers, err error) {
	r.cmd = cmd
	r.node = t
	r.request.Filters = r.filter.filters()
	if len(r.request.Filters) > 0 {
		err = r.selectTouches(r.request.Filters)
	} else {
		err = r.selectCollections()
	}
	if err != nil {
		return none, err
	}
	source, err := chooseBackup(cmd.Context(), args[0], r.began)
	if err != nil {
		return none, err
	} else if source != args[0] {
		fmt.Fprintf(cmd.ErrOrStderr(), "using %s, the last backup before the damage\n", source)
	}
	if err := r.confirm(source); err != nil {
		return none, err
	}
	return r.restore(source)
}

func (r *restorer) selectCollections() (err error) {
	if r.players == "" || len(r.collections) == 0 || len(r.boards) > 0 {
		return exit.Usagef("give --version, --function or --from; " +
			"or only --players and --collection")
	}
	r.request.Collections = r.collections
	r.whole, err = readPlayers(r.cmd, r.node, r.players)
	if err == nil { // this stores the latest grants of purchases, so that their objects are kept
		_, err = findTouched(r.cmd.Context(), r.node)
	}
	return err
}

func (r *restorer) selectTouches(filters []game.WriteFilter) error {
	found, err := findTouched(r.cmd.Context(), r.node, filters...)
	if err != nil {
		return err
	}
	warn(r.cmd, found.gaps)
	all, err := r.ofPlayers(found.touches)
	if err != nil {
		return err
	}
	r.touches = slices.DeleteFunc(slices.Clone(all), func(w game.FoundTouch) bool {
		return !r.selects(&w)
	})
	warn(r.cmd, r.otherBoards(all))
	warn(r.cmd, ownerless(all))
	if err := r.checkNames(); err != nil {
		return err
	}
	r.touches = slices.DeleteFunc(r.touches, isOwnerless)
	r.began = found.doubt
	for _, w := range r.touches {
		r.began = earlier(r.began, w.First)
	}
	if len(r.touches) == 0 {
		return errors.New("nothing that the code has changed can be restored")
	}
	return r.findSuspect()
}

// findSuspect sets r.suspect. A later backup may have another function's damage.
func (r *restorer) findSuspect() error {
	if len(r.filter.functions) == 0 || len(r.filter.versions) == 0 {
		return nil
	}
	type target struct {
		user route.ID
		game.TouchTarget
	}
	selected := map[target]bool{}
	for _, w := range r.touches {
		selected[target{w.User, w.TouchTarget}] = true
	}
	allFunctions := r.filter
	allFunctions.functions = nil
	found, err := findTouched(r.cmd.Context(), r.node, allFunctions.filters()...)
	for _, w := range found.touches {
		if selected[target{w.User, w.TouchTarget}] {
			r.suspect = earlier(r.suspect, w.First)
		}
	}
	return err
}

// ofPlayers applies --players, if it is given.
func (r *restorer) ofPlayers(all []game.FoundTouch) ([]game.FoundTouch, error) {
	if r.players == "" {
		return all, nil
	}
	users, err := readPlayers(r.cmd, r.node, r.players)
	listed := map[route.ID]bool{}
	for _, user := range users {
		listed[user] = true
	}
	return slices.DeleteFunc(all, func(w game.FoundTouch) bool { return !listed[w.User] }), err
}

func (r *restorer) selects(w *game.FoundTouch) bool {
	if w.Board != "" {
		return slices.Contains(r.boards, w.Board)
	}
	return len(r.collections)+len(r.boards) == 0 || slices.Contains(r.collections, w.Collection)
}

// otherBoards returns a sentence about the damaged boards that are not being restored, if any.
func (r *restorer) otherBoards(all []game.FoundTouch) []string {
	var names []string
	for _, w := range all {
		if w.Board != "" && !isOwnerless(w) && w.Backup.IsZero() && !r.selects(&w) {
			names = append(names, cli.Cell(w.Board))
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return []string{"the code has also changed scores, which --board restores: " +
		some(slices.Compact(names))}
}

// checkNames refuses flags that select nothing, because they are probably mistyped.
func (r *restorer) checkNames() error {
	const hint = ": see 'throng admin damage list'"
	found := map[game.TouchTarget]bool{}
	for _, w := range r.touches {
		found[game.TouchTarget{Collection: w.Collection, Board: w.Board}] = true
	}
	for _, name := range r.collections {
		if !found[game.TouchTarget{Collection: name}] {
			return fmt.Errorf("no matching write to the collection %q is recorded"+hint, name)
		}
	}
	for _, name := range r.boards {
		if !found[game.TouchTarget{Board: name}] {
			return fmt.Errorf("no matching write to the board %q is recorded"+hint, name)
		}
	}
	if len(found) == 0 {
		return errors.New("no matching write to an object is recorded" + hint)
	}
	return nil
}

// confirm shows a preview and asks the user, if there is one at a terminal.
func (r *restorer) confirm(source string) error {
	if r.yes || r.request.Preview || !cli.OnTerminal(r.cmd) {
		return nil
	}
	preview := *r
	preview.request.Preview = true
	done, err := preview.restore(source)
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(done.Players, func(p game.RestoredPlayer) bool { return p.Changed() }) {
		return nil
	}
	table := cli.NewTable(r.cmd.ErrOrStderr())
	preview.print(table, done)
	if err := table.Flush(); err != nil {
		return err
	}
	return cli.Confirm(r.cmd, "Make these changes?")
}

func (r *restorer) restore(source string) (game.RestoredPlayers, error) {
	p := pass{ctx: r.cmd.Context(), node: r.node}
	bar := progress.New(r.cmd.ErrOrStderr(), "reading the backup")
	defer bar.Clear()
	_, err := backups.OpenSource(r.cmd, source, bar, func(from *backup.Reader) error {
		r.request.Backup = time.UnixMicro(from.Made()).UTC()
		if !r.began.IsZero() && !r.request.Backup.Before(r.began) {
			return fmt.Errorf("the backup is from %s, but the damage began at %s: name an earlier "+
				"backup, or add --from to restore only later damage",
				stamp(r.request.Backup), stamp(r.began))
		}
		if !r.suspect.IsZero() && r.request.Backup.After(r.suspect) {
			warn(r.cmd, []string{"other functions of the same version had changed these objects " +
				"or scores before the backup, from " + stamp(r.suspect) + " on: if they were " +
				"wrong too, name all faulty functions in one command"})
		}
		p.batch = r.request
		p.waiting = r.waiting()
		return p.read(from)
	})
	warn(r.cmd, unknownDecisions(r.request.Backup, p.done.DecisionsFrom))
	return p.done, err
}

// waiting returns the players to restore, in the order of a backup's rows. It leaves out whatever
// was restored from the same backup before, so that a repeated command keeps later progress.
func (r *restorer) waiting() (all []game.SavedPlayer) {
	for _, user := range r.whole {
		all = append(all, game.SavedPlayer{User: user})
	}
	targets := map[route.ID][]game.TouchTarget{}
	for _, w := range r.touches {
		// Only the node knows whether the earlier restore has respected a decision.
		isDue := !w.Backup.Equal(r.request.Backup) || r.request.OverwriteDecisions
		if isDue && !slices.Contains(targets[w.User], w.TouchTarget) {
			targets[w.User] = append(targets[w.User], w.TouchTarget)
		}
	}
	for user, list := range targets {
		all = append(all, game.SavedPlayer{User: user, Targets: list})
	}
	slices.SortFunc(all, func(a, b game.SavedPlayer) int { return compare(a, b.User) })
	return all
}
