package upgrade_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/cmd/internal/node/offline"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/wire"
)

// TestReleasedData checks that the data of every release opens, migrates and reads as it did. See
// testdata/released/README.txt.
func TestReleasedData(t *testing.T) {
	t.Parallel()
	pg := postgres.StartLocal(t)
	forEachRelease(t, func(t *testing.T, level int) {
		for name, check := range map[string]func(*testing.T, released){
			"replay":     checkReplay,
			"node":       checkNode,
			"backup":     checkBackup,
			"cluster":    func(t *testing.T, r released) { checkCluster(t, r, pg) },
			"checkpoint": func(t *testing.T, r released) { checkCheckpoint(t, r, pg) },
		} {
			t.Run(name, func(t *testing.T) { check(t, unpackReleased(t, level)) })
		}
	})
}

// TestReleasedBackupsOntoTwoNodes restores the same backups with --restore-nodes.
func TestReleasedBackupsOntoTwoNodes(t *testing.T) {
	t.Parallel()
	pg := postgres.Start(t)
	forEachRelease(t, func(t *testing.T, level int) {
		r := unpackReleased(t, level)
		c, _ := game.Spread(t, r.path("backup.throng"), 2, "--database-url", pg.Empty(t), game.KeepSeats)
		program.Must(t, c.StartTogether(t.Context()))
		s := serverOf(c, 1)
		r.Node.check(t, s)
		r.Node.finish(t, s)
	})
}

func forEachRelease(t *testing.T, test func(t *testing.T, level int)) {
	for level := 1; level <= program.LastRelease; level++ {
		t.Run(fmt.Sprint("format-", level), func(t *testing.T) {
			t.Parallel()
			test(t, level)
		})
	}
}

// checkReplay compares this version's replay of logs with the release's own, before any migration.
func checkReplay(t *testing.T, r released) {
	checkRules(t, r.level)
	file, err := os.Open(r.path("replayed.throng"))
	program.Must(t, err)
	defer file.Close()
	stream, err := offline.Backup(t.Context(), r.path("node"), offline.BackupOptions{
		Version: program.Version, WithoutRecords: true, Fatal: func(err error) { t.Error(err) }})
	program.Must(t, err)
	defer stream.Close()
	got, want := shardsOf(t, stream), shardsOf(t, file)
	if len(got) != len(want) {
		t.Fatalf("the node has %d shards, want %d", len(got), len(want))
	}
	for i := range want {
		compareReplays(t, r.level, fmt.Sprint("the node's shard ", i), got[i], want[i])
	}
}

func shardsOf(t *testing.T, file io.Reader) (shards []replayed) {
	in, err := backup.NewReader(file, "the backup")
	program.Must(t, err)
	for {
		err := in.Next()
		if errors.Is(err, io.EOF) {
			return shards
		}
		program.Must(t, err)
		part, err := io.ReadAll(in)
		program.Must(t, err)
		if in.Part().Kind == backup.KindShard {
			shards = append(shards, replayed{Snapshot: part})
		}
	}
}

func checkNode(t *testing.T, r released) {
	checkDirectory(t, r, r.path("node"), r.flags()...)
}

// checkBackup starts the restored node without script_dir, because a backup includes the modules.
func checkBackup(t *testing.T, r released) {
	checkDirectory(t, r, game.Restore(t, r.path("backup.throng")), game.KeepSeats)
}

func checkDirectory(t *testing.T, r released, dir string, flags ...string) {
	s := game.ServeKillable(t, "throng", dir, flags...)
	s.Admin(t, "finalise")
	r.Node.check(t, s)
	s.Kill(t)
	s = game.Serve(t, "throng", dir, flags...)
	r.Node.check(t, s)
	r.Node.checkTokens(t, s)
	r.Node.finish(t, s)
}

func checkCluster(t *testing.T, r released, pg *postgres.Local) {
	c := r.cluster(t, r.database(t, pg))
	program.Must(t, c.StartTogether(t.Context()), c.Ready(t.Context()))
	serverOf(c, 0).Admin(t, "finalise")
	r.Cluster.check(t, serverOf(c, 1))
	c.Kill()
	program.Must(t, c.StartTogether(t.Context()), c.Ready(t.Context()))
	s := serverOf(c, 2)
	r.Cluster.check(t, s)
	r.Cluster.checkTokens(t, s)
	r.Cluster.finish(t, s)
	awaitEqualReplicas(t, c)
}

// checkCheckpoint restores the cluster from its database alone.
func checkCheckpoint(t *testing.T, r released, pg *postgres.Local) {
	if r.level == 1 {
		return // the first release had no database
	}
	s := game.Serve(t, "throng", t.TempDir(), "--restore", "--database-url", r.database(t, pg), game.KeepSeats)
	s.Admin(t, "finalise")
	r.Cluster.check(t, s)
}

// released is an unpacked copy of a release's archive.
type released struct {
	Node    seen // also in the backup
	Cluster seen // also in the checkpoint
	level   int
	dir     string
}

func archiveFile(level int) string { return fmt.Sprintf("testdata/released/format-%d.tar.zst", level) }

func decompress(t *testing.T, file string) io.Reader {
	t.Helper()
	compressed, err := os.ReadFile(file)
	program.Must(t, err)
	plain, err := zstd.NewReader(bytes.NewReader(compressed), zstd.WithDecoderConcurrency(1))
	program.Must(t, err)
	t.Cleanup(plain.Close)
	return plain
}

func unpackReleased(t *testing.T, level int) released {
	t.Helper()
	r := released{level: level, dir: t.TempDir()}
	unpack := exec.Command("tar", "-xf", "-", "-C", r.dir)
	unpack.Stdin = decompress(t, archiveFile(level))
	output(t, unpack)
	text, err := os.ReadFile(r.path("seen.json"))
	program.Must(t, err)
	program.Must(t, json.Unmarshal(text, &r))
	return r
}

// output runs a command, which must succeed, and returns its standard output.
func output(t *testing.T, cmd *exec.Cmd) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%.2000s%s", cmd, err, out, &stderr)
	}
	return out
}

// path returns the path of a file in the archive. "node" is the single node's data directory.
func (r released) path(name string) string { return filepath.Join(r.dir, name) }

// flags returns the flags with which this version serves the archive's data directories.
func (r released) flags() []string {
	if r.level == 1 {
		return []string{game.KeepSeats}
	}
	return []string{game.KeepSeats, "--script-dir", r.path("modules")}
}

// database loads the cluster's database, and returns its URL. It is empty for the first release.
func (r released) database(t *testing.T, pg *postgres.Local) string {
	t.Helper()
	url := pg.Create(t)
	if r.level > 1 {
		output(t, exec.Command("psql", "-X", "--set=ON_ERROR_STOP=1", "-1", "--file", r.path("database.sql"), url))
	}
	return url
}

// cluster prepares the archive's three nodes to run this version. Start them with StartTogether.
func (r released) cluster(t *testing.T, database string) *process.Cluster {
	t.Helper()
	o := program.Options{Dir: r.path("cluster"), Flags: append(r.flags(), "--ballast-bytes", "1MiB")}
	if r.level > 1 {
		o.Database = database
	}
	return program.NewCluster(t, o)
}

// serverOf returns a running node of a cluster. Its Dir has only the keys.
func serverOf(c *process.Cluster, index int) game.Server {
	n := c.Nodes[index]
	return game.Server{Addr: n.Addr, Key: n.Key, Dir: filepath.Dir(c.KeyFile()), HTTP: n.Place.HTTP}
}

// seen is what clients have read from a release before it was killed.
type seen struct {
	Boards  map[string]seenBoard
	Rooms   map[string][]chat.Message
	Replies map[string]game.Reply // by read call
	Texts   map[string]string     // by read call: a text that its reply must contain
	Outputs map[string]string     // by the arguments of throng admin: a text that it must print
	Tokens  wire.Tokens
	User    grid.ID       // the user that the tokens were issued to
	Lasting *game.Lasting // nil before format 6
}

type seenBoard struct {
	Info    leaderboard.InfoReply
	Records map[int64][]leaderboard.Record // keyed by the end time of the board's period
}

// check compares a server's data with what the release had. It changes nothing, so it can be repeated.
func (want *seen) check(t *testing.T, s game.Server) {
	t.Helper()
	boards, rooms := readBoardsAndRooms(t, s, slices.Collect(maps.Keys(want.Boards)))
	for name, board := range want.Boards {
		if !reflect.DeepEqual(boards[name], board) {
			t.Errorf("the board %s has\n%.3000s\nwant\n%.3000s", name, fmt.Sprint(boards[name]), fmt.Sprint(board))
		}
	}
	if !reflect.DeepEqual(rooms, want.Rooms) {
		t.Errorf("the rooms have\n%v\nwant\n%v", rooms, want.Rooms)
	}
	s.AwaitReplies(t, want.Replies)
	for call, text := range want.Texts {
		s.AwaitText(t, call, text)
	}
	for args, text := range want.Outputs {
		if got := s.Admin(t, strings.Fields(args)...); !strings.Contains(got, text) {
			t.Errorf("throng admin %s does not print %q:\n%s", args, text, got)
		}
	}
}

// finish uses the data, and plays the running matches to their end. After that, check fails.
func (want *seen) finish(t *testing.T, s game.Server) {
	t.Helper()
	if want.Lasting != nil {
		want.Lasting.Finish(t, s)
	}
}

// checkTokens checks that the server's keys accept the old tokens, with the clock set to before their expiry.
func (want *seen) checkTokens(t *testing.T, s game.Server) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(s.Dir, secret.TokenKeys))
	program.Must(t, err)
	keys, err := credential.ParseKeys(string(text))
	program.Must(t, err)
	then := want.Tokens.SessionUntil.Add(-time.Minute)
	tokens, err := credential.New(credential.Options{Keys: keys, Now: func() time.Time { return then }})
	program.Must(t, err)
	session, sessionErr := tokens.Session(want.Tokens.Session)
	refresh, refreshErr := tokens.Refresh(want.Tokens.Refresh)
	program.Must(t, sessionErr, refreshErr)
	if session.User != want.User || refresh.User != want.User {
		t.Errorf("the tokens of %v belong to %v and %v", want.User, session.User, refresh.User)
	}
}

// readBoardsAndRooms uses the Go SDK, because the first release has no HTTP API.
func readBoardsAndRooms(t *testing.T, s game.Server, names []string) (map[string]seenBoard, map[string][]chat.Message) {
	t.Helper()
	c := program.DialBackend(t, s.Addr, s.Dir)
	defer c.Close()
	boards, rooms := map[string]seenBoard{}, map[string][]chat.Message{}
	for _, name := range names {
		boards[name] = readBoard(t, c, name)
	}
	for _, name := range []string{"lobby", "quiet"} {
		room, err := c.Join(t.Context(), name, client.JoinOptions{})
		program.Must(t, err)
		for from := uint64(1); ; {
			page, err := room.History(t.Context(), from, chat.HistoryMessagesMax, false)
			program.Must(t, err)
			if len(page.Messages) == 0 {
				break
			}
			rooms[name] = append(rooms[name], page.Messages...)
			from = page.Messages[len(page.Messages)-1].Seq + 1
		}
	}
	return boards, rooms
}

func readBoard(t *testing.T, c *client.Client, board string) seenBoard {
	t.Helper()
	info, err := c.BoardInfo(t.Context(), leaderboard.InfoRequest{Board: board})
	program.Must(t, err)
	info.End = 0 // ignore the end of the current period, which depends on when the test runs
	b := seenBoard{info, map[int64][]leaderboard.Record{}}
	for _, p := range append(info.Periods, leaderboard.Period{Records: info.Records}) {
		page, err := c.Page(t.Context(), leaderboard.PageRequest{
			Board: board, Rank: 1, Limit: leaderboard.PageRecordsMax, Period: p.End})
		if err != nil || len(page.Records) != p.Records {
			t.Fatalf("%d records of %d, %v", len(page.Records), p.Records, err)
		}
		if p.Records > 0 {
			b.Records[p.End] = page.Records
		}
	}
	return b
}
