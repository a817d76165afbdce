package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

const (
	boardsEach      = 2 // boards per round for each operator (set, best, incr)
	roomsEach       = 2 // rooms in a round
	deliveryTimeout = 20 * time.Second
	createTimeout   = 30 * time.Second
)

// round is one iteration of the benchmark, in which one or two faults are injected. It holds the
// leaderboards, rooms and other data that clients use meanwhile.
type round struct {
	number    int
	begin     time.Time // start of the benchmark; operation times are relative to it
	boards    []*history
	owners    [ownersEach]grid.ID
	rooms     []*transcript.Room
	objectSet *objectSet
	follows   followLoad
	records   bool                   // there is a database for objects and the chat archive
	blockLoad *blockLoad             // nil without a database
	news      *broadcastLoad         // nil without a database
	matchLoad *matchLoad             // nil if the servers have a planted bug
	guests    *player.Crowd          // the players of the block and match workloads
	members   [][]*transcript.Member // indexed by room, then by chat client

	stop          atomic.Bool
	work          sync.WaitGroup
	receivers     sync.WaitGroup
	stopReceivers context.CancelFunc
}

func newRound(number int, begin time.Time, records bool) *round {
	r := &round{number: number, begin: begin, records: records, stopReceivers: func() {},
		objectSet: &objectSet{name: fmt.Sprintf("nemesis/%d", number)}}
	for i := range r.owners {
		r.owners[i] = grid.UserID("bench", fmt.Sprintf("nemesis-%d-%d", number, i))
	}
	for i := range boardsEach {
		for _, o := range []struct {
			word     string
			operator leaderboard.Operator
		}{{"set", leaderboard.Set}, {"best", leaderboard.Best}, {"incr", leaderboard.Incr}} {
			name := fmt.Sprintf("nemesis/%d/%s/%d", number, o.word, i)
			r.boards = append(r.boards, newHistory(name, o.operator))
		}
	}
	for i := range roomsEach {
		t := transcript.New(fmt.Sprintf("nemesis/%d/%d", number, i))
		t.OnlyTail = !records
		r.rooms = append(r.rooms, t)
	}
	return r
}

func (r *round) now() int64 { return time.Since(r.begin).Nanoseconds() }

func (r *round) keys() (all []string) {
	for _, h := range r.boards {
		all = append(all, h.name)
	}
	for _, t := range r.rooms {
		all = append(all, t.Name)
	}
	return all
}

// allKeys returns the names of all boards and rooms, plus the object collection if it is in use.
func (r *round) allKeys() []string {
	if !r.records {
		return r.keys()
	}
	return append(r.keys(), r.objectSet.name)
}

func (r *round) open(ctx context.Context, w *world, c *crowd) (err error) {
	r.guests = w.newCrowd()
	if err := r.follows.open(ctx, w, r.guests, r.number); err != nil {
		return err
	}
	if r.records {
		if r.news, err = newBroadcastLoad(ctx, r.guests, c.savers[0], r.number); err != nil {
			return err
		}
		if r.blockLoad, err = newBlockLoad(ctx, r.guests, w.nodes, r.number); err != nil {
			return err
		}
	}
	creating, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	for i, h := range r.boards {
		_, err := c.players[i%len(c.players)].CreateBoard(creating, leaderboard.CreateRequest{
			Board: h.name, Sort: leaderboard.Descending, Operator: h.operator,
		})
		if err != nil {
			return fmt.Errorf("create board %s: %w", h.name, err)
		}
	}
	for _, room := range r.rooms {
		var members []*transcript.Member
		for _, t := range c.talkers {
			s, err := t.join(ctx, room)
			if err != nil {
				return err
			}
			members = append(members, s)
		}
		r.members = append(r.members, members)
	}
	if r.matchLoad != nil {
		if err := r.matchLoad.open(creating, r.guests, c.players[0]); err != nil {
			return err
		}
	}
	return r.openTournaments(creating, c.players[0])
}

func (r *round) start(ctx context.Context, c *crowd, w *watch, seed uint64) {
	listening, stop := context.WithCancel(ctx)
	r.stopReceivers = stop
	for _, s := range slices.Concat(r.members...) {
		r.receivers.Go(func() {
			if err := readback.Follow(listening, s.Room, s.Receive); err != nil {
				w.noteUnexpected("%s stopped receiving: %v", s.Name, err)
			}
		})
	}
	for i, a := range r.actors(c, w) {
		random := rand.New(rand.NewPCG(seed, uint64(r.number)<<32|uint64(i)))
		r.work.Go(func() {
			for !r.stop.Load() && ctx.Err() == nil {
				waiting, cancel := context.WithTimeout(ctx, callTimeout)
				if err := a.act(waiting, random); err != nil {
					w.failed(a.name, err)
				}
				cancel()
				process.Pause(ctx, time.Duration(random.Int64N(int64(a.pause))))
			}
		})
	}
}

func (r *round) halt() {
	r.stop.Store(true)
	r.work.Wait()
}

func (r *round) leave(ctx context.Context) {
	r.halt()
	r.stopReceivers()
	r.receivers.Wait()
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	for _, s := range slices.Concat(r.members...) {
		_ = s.Leave(ctx) // on an error, the presence ends with its session
	}
	r.follows.close()
	r.guests.Close()
	r.news = nil
	r.members, r.matchLoad, r.blockLoad = nil, nil, nil
}

// checkRooms checks that each room's acknowledged messages, pushed messages and stored history
// agree.
func (r *round) checkRooms(ctx context.Context) (v verdict, err error) {
	for at, room := range r.rooms {
		members := r.members[at]
		transcript.Await(ctx, deliveryTimeout, members)
		// Read through two clients that prefer different nodes.
		for _, m := range members[:min(2, len(members))] {
			if err := readHistory(ctx, room, m.Name, m.Room); err != nil {
				return v, err
			}
		}
		room.CheckReceived(members)
		v.add(verdictOf(room))
	}
	return v, nil
}

// recheckRooms reads all rooms at the end of the run, after they have been archived.
func (r *round) recheckRooms(ctx context.Context, c *client.Client) (v verdict, err error) {
	for _, room := range r.rooms {
		if err := readHistory(ctx, room, "the backend", c.Room(room.Name)); err != nil {
			return v, err
		}
		v.add(verdictOf(room))
	}
	return v, nil
}

// checkBoards reads all leaderboards through c, and checks each against its recorded operations.
func (r *round) checkBoards(ctx context.Context, c *client.Client) (v verdict, err error) {
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	for _, h := range r.boards {
		called := r.now()
		all, err := readback.Board(ctx, c, h.name)
		if err != nil {
			return v, err
		}
		v.add(h.check(r.seen(all), called, r.now(), checkWithin))
	}
	return v, nil
}

// checkObjects reads and checks the round's storage objects. It returns the violations and the
// number of acknowledged write batches.
func (r *round) checkObjects(ctx context.Context, c *crowd) (v verdict, acked int, err error) {
	if len(c.savers) == 0 {
		return v, 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	if _, _, err := r.objectSet.ask(ctx, c.savers[r.number%len(c.savers)]); err != nil {
		return v, 0, err
	}
	v, acked = r.objectSet.take()
	return v, acked, nil
}

// seen converts leaderboard records to the model's form, in which an owner is an index into
// r.owners. An unknown owner becomes -1.
func (r *round) seen(records []leaderboard.Record) (all []seen) {
	for _, x := range records {
		all = append(all, seen{slices.Index(r.owners[:], x.Owner), x.Score, x.Rank})
	}
	return all
}

// checkTogether checks the marker, group, party, block and match workloads. The checks run
// concurrently, because they spend most of their time waiting.
func (b *bench) checkTogether(ctx context.Context, r *round) (err error) {
	var all [5]verdict
	var checks sync.WaitGroup
	var markersErr error
	checks.Go(func() { all[4], markersErr = b.crowd.markers.check(ctx, b.world) })
	if b.crowd.groupLoad != nil {
		checks.Go(func() { all[0], err = b.crowd.groupLoad.check(ctx) })
	}
	if b.crowd.partyLoad != nil {
		checks.Go(func() { all[1] = b.crowd.partyLoad.check(ctx) })
	}
	if r.blockLoad != nil {
		checks.Go(func() { all[2] = r.blockLoad.check(ctx) })
	}
	if r.matchLoad != nil {
		checks.Go(func() { all[3] = r.matchLoad.check(ctx, &b.matchStats) })
	}
	if r.news != nil {
		b.found.add(r.news.check(ctx, b.options.Slack))
	}
	checks.Wait()
	b.found.add(r.follows.check(ctx))
	b.found.add(b.crowd.queue.check())
	for _, v := range all {
		b.found.add(v)
	}
	if d := b.crowd.diary; d != nil {
		b.found.add(d.check(ctx))
	}
	if p := b.crowd.periods; p != nil {
		b.found.add(p.found.take())
	}
	for _, d := range b.crowd.turnUsers {
		b.found.add(d.check(ctx))
	}
	return errors.Join(err, markersErr, ctx.Err())
}

// checkLeft records parties that have stale members.
func (b *bench) checkLeft(ctx context.Context) error {
	if b.crowd.partyLoad == nil {
		return nil
	}
	ghosts, err := b.crowd.partyLoad.disband(ctx, b.crowd.players[0])
	b.ghosts = append(b.ghosts, ghosts...)
	return err
}

// actor is a client that repeats one operation throughout a round.
type actor struct {
	name  string        // labels the errors that act returns
	pause time.Duration // the longest pause between operations
	act   func(context.Context, *rand.Rand) error
}

// actors returns all clients of the round. Their pauses are chosen so that leaderboard requests are
// the most frequent operation.
func (r *round) actors(c *crowd, w *watch) (all []actor) {
	for _, x := range c.players {
		all = append(all, actor{"scores", pauseMax, (&scorer{x, w, r}).ask})
	}
	for _, t := range c.talkers {
		t.round, t.watch = r, w
		all = append(all, actor{"chat", chatPauseMax, t.speak})
	}
	for _, x := range c.savers {
		all = append(all, actor{r.objectSet.name, 4 * pauseMax, (&saver{x, w, r.objectSet}).save})
	}
	for _, d := range c.turnUsers {
		all = append(all, actor{turnName, 8 * pauseMax, d.act})
	}
	if c.diary != nil {
		all = append(all, actor{diaryName, diaryPauseMax, c.diary.write})
	}
	if c.periods != nil {
		all = append(all, actor{periodsBoard, periodPauseMax, c.periods.act})
	}
	all = append(all, c.queue.actors()...)
	all = append(all, actor{followName, 16 * pauseMax, r.follows.change},
		actor{markerName, 10 * pauseMax, c.markers.write})
	if r.records {
		all = append(all, actor{groupName, pauseMax, c.groupLoad.lead},
			actor{broadcastName, 40 * pauseMax, r.news.send},
			actor{blockName, 4 * pauseMax, r.blockLoad.run})
	}
	if c.partyLoad != nil {
		all = slices.Concat(all, c.partyLoad.actors(), r.matchLoad.actors())
	}
	return all
}
