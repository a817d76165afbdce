package upgrade_test

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/client"
)

var releasedMake = flag.Bool("released.make", false, "let TestMakeReleased write the files in testdata/released")

// TestMakeReleased builds the releases, and writes their files. Select them with -run.
func TestMakeReleased(t *testing.T) {
	if !*releasedMake {
		t.Skip("needs -released.make")
	}
	forEachRelease(t, func(t *testing.T, level int) {
		source := program.Released(t, level, "")
		t.Run("rules", func(t *testing.T) { makeRules(t, level, source) })
		t.Run("archive", func(t *testing.T) { makeArchive(t, level, olderRelease(t, level)) })
	})
}

// replayMain makes a program of replay_test.go.
const replayMain = `package main

import ("encoding/gob"; "os")

func main() {
	logs, results := map[string]ruleLog{}, map[string]replayed{}
	err := gob.NewDecoder(os.Stdin).Decode(&logs)
	for name, log := range logs {
		if err == nil { results[name], err = log.replay() }
	}
	if err == nil { err = gob.NewEncoder(os.Stdout).Encode(results) }
	if err != nil { panic(err) }
}`

// makeRules lets a release's own state machines replay the scenarios of rules.txt, and stores the results.
func makeRules(t *testing.T, level int, source string) {
	replay, err := os.ReadFile("replay_test.go")
	program.Must(t, err)
	replay = bytes.Replace(replay, []byte("package upgrade_test"), []byte("package main"), 1)
	var logs bytes.Buffer
	program.Must(t, gob.NewEncoder(&logs).Encode(readRules(t, level)),
		os.WriteFile(filepath.Join(source, "replay.go"), replay, 0o600),
		os.WriteFile(filepath.Join(source, "main.go"), []byte(replayMain), 0o600))
	cmd := exec.Command("go", "run", unoptimisedRelease, "main.go", "replay.go")
	cmd.Dir = source
	cmd.Env = program.BuildEnv()
	cmd.Stdin = &logs
	compress(t, rulesFile(level), output(t, cmd))
}

func compress(t *testing.T, file string, data []byte) {
	// The window spans an archive, in which each log entry occurs several times.
	w, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithWindowSize(64<<20))
	program.Must(t, err)
	program.Must(t, os.WriteFile(file, w.EncodeAll(data, nil), 0o644))
}

// maker runs a release to write its archive.
type maker struct {
	*testing.T
	released
	throng string
}

func makeArchive(t *testing.T, level int, throng string) {
	m := &maker{t, released{level: level, dir: t.TempDir()}, throng}
	flags := append(m.writeModules(), "--shards", "2", "--chat-tail-bytes", "4KiB", "--ballast-bytes", "1MiB")
	m.makeNode(flags)
	m.makeCluster(flags)
	text, err := json.Marshal(m.released)
	program.Must(t, err, os.WriteFile(m.path("seen.json"), text, 0o600))
	pack := exec.Command("tar", "-C", m.dir, "--exclude=ballast", "--owner=0", "--group=0", "-cf", "-", ".")
	compress(t, archiveFile(level), output(t, pack))
}

// writeModules returns the flags that load the modules.
func (m *maker) writeModules() []string {
	dir := m.path("modules")
	switch {
	case m.level == 1:
		return nil
	case m.level < 6:
		program.Must(m, os.CopyFS(dir, os.DirFS("testdata/released/modules")))
		return []string{"--lua-dir", dir}
	}
	program.Must(m, os.CopyFS(dir, os.DirFS(game.Modules)))
	if m.level >= 7 {
		table, err := os.ReadFile(filepath.Join(dir, "lua_table.lua"))
		table = bytes.Replace(table, []byte("checkpoint_seconds = 0.5"), []byte("durable = true"), 1)
		program.Must(m, err, os.WriteFile(filepath.Join(dir, "durable_table.lua"), table, 0o600))
	}
	return []string{"--script-dir", dir, "--swap-after", "4s"}
}

// frequentSnapshots are the flags for the first run of a node. The second run takes no snapshot, so that all of its
// commands must be replayed.
var frequentSnapshots = []string{"--snapshot-log-bytes", "16KiB"}

func (m *maker) makeNode(flags []string) {
	s := game.ServeKillable(m, m.throng, m.path("node"), slices.Concat(flags, frequentSnapshots)...)
	m.playEarly(s, &m.Node, m.path("node"))
	s.Kill(m)
	s = game.ServeKillable(m, m.throng, m.path("node"), flags...)
	m.playLate(s, &m.Node)
	m.run(s, "backup", "--with-keys", m.path("backup.throng"))
	s.Kill(m)
	output(m.T, exec.Command(m.throng, "backup", "--data-dir", m.path("node"), m.path("replayed.throng")))
}

func (m *maker) makeCluster(flags []string) {
	var database string
	if m.level > 1 {
		database = postgres.StartLocal(m).Create(m)
	}
	o := program.Options{Binary: m.throng, Dir: m.path("cluster"), Database: database}
	// A node dials the stored addresses until it learns the new ones, so no other test may listen on them.
	for node := range 3 {
		place := program.FreePlace(m)
		place.Peer = strings.Replace(place.Peer, "127.0.0.1", fmt.Sprintf("127.77.%d.%d", m.level, node+1), 1)
		o.Places = append(o.Places, place)
	}
	o.Flags = slices.Concat(flags, frequentSnapshots)
	c := program.StartCluster(m, o)
	m.playEarly(serverOf(c, 0), &m.Cluster, c.Nodes[0].Dir())
	c.Kill()
	o.Flags = flags
	c = program.StartCluster(m, o)
	m.playLate(serverOf(c, 1), &m.Cluster)
	if database == "" {
		c.Kill()
		return
	}
	m.run(serverOf(c, 0), "admin", "checkpoint", "now")
	c.Kill()
	dump := output(m.T, exec.Command("pg_dump", "--no-owner", "--no-privileges", database))
	// Other versions of PostgreSQL do not know all of these settings.
	dump = regexp.MustCompile(`(?m)^(SET |\\restrict |\\unrestrict ).*\n`).ReplaceAll(dump, nil)
	program.Must(m, os.WriteFile(m.path("database.sql"), dump, 0o600))
}

// run runs a command of the release against a server's admin port.
func (m *maker) run(s game.Server, args ...string) string {
	return string(output(m.T, exec.Command(m.throng, append(args, s.AdminFlags()...)...)))
}

// largeBoard has over 1 MiB of records from format 6, so its closed period moves to a file.
const largeBoard = "large"

// releasedBoards lists the leaderboards that the first release already has. There is one of every kind.
var releasedBoards = []leaderboard.CreateRequest{
	{Board: "best", Metadata: `{"title":"Best"}`},
	{Board: "laps", Sort: leaderboard.Ascending, Authoritative: true},
	{Board: "coins", Operator: leaderboard.Incr, Stripes: 4},
	{Board: largeBoard, Schedule: "* * * * *", Keep: leaderboard.KeepMax},
}

// playEarly writes the data that ends up in snapshots. It waits up to a minute for a board's reset.
func (m *maker) playEarly(s game.Server, into *seen, dataDir string) {
	*into = seen{Replies: map[string]game.Reply{}, Texts: map[string]string{}, Outputs: map[string]string{}}
	backend := program.DialBackend(m, s.Addr, s.Dir)
	defer backend.Close()
	for _, board := range releasedBoards {
		_, err := backend.CreateBoard(m.Context(), board)
		program.Must(m, err)
	}
	batch := backend.Batch()
	for i := range 30 {
		owner := grid.UserID("custom", fmt.Sprint("player-", i))
		for j, board := range releasedBoards {
			metadata := strings.Repeat("é", i%5)
			if board.Board == largeBoard && m.level >= 6 {
				metadata += strings.Repeat(".", 40_000)
			}
			batch.Submit(leaderboard.SubmitRequest{Board: board.Board, Owner: owner, Score: int64(i * 7919 % 20),
				Subscore: int64(j * i), Metadata: metadata})
		}
	}
	program.Must(m, batch.Do(m.Context()))
	m.playSockets(s, into, 300) // more than the 256 messages that a room keeps in memory
	m.playScript(s, into, "early")
	program.Eventually(m, "the large board has reset, and its period is in a file", func() bool {
		files, _ := filepath.Glob(filepath.Join(dataDir, "segments", "*", "*"))
		current, err := backend.BoardInfo(m.Context(), leaderboard.InfoRequest{Board: largeBoard})
		return err == nil && current.Records == 0 && (len(files) > 0 || m.level < 6)
	})
}

// playLate writes the end of the log, and reads what must survive.
func (m *maker) playLate(s game.Server, into *seen) {
	if m.level >= 2 {
		m.run(s, "admin", "reshard", "--slots", "0-99", "--to", "1", "--yes")
		m.run(s, "admin", "watch")
	}
	m.playSockets(s, into, 10)
	m.playScript(s, into, "late")
	s.AwaitArchive(m)
	var names []string
	for _, board := range releasedBoards {
		names = append(names, board.Board)
	}
	into.Boards, into.Rooms = readBoardsAndRooms(m.T, s, names)
	for call := range into.Replies {
		into.Replies[call] = s.Do(m, call)
		game.RenameFields(into.Replies[call])
	}
	// This comes last, because the checkpoints of its large match add a megabyte to the log every second.
	if m.level >= 6 {
		var durable []game.Table
		if m.level >= 7 {
			durable = append(durable, game.Table{Handler: "durable_table", Code: "durable"})
		}
		into.Lasting = game.WriteLasting(m, s, durable...)
	}
}

// playScript runs play.txt, which explains its lines.
func (m *maker) playScript(s game.Server, into *seen, name string) {
	variables := map[string]string{"name": name, "group": grid.UserID("group", name).String(),
		"connected": into.User.String()}
	for _, line := range readLines(m.T, "testdata/released/play.txt") {
		words := strings.SplitN(line, " ", 3)
		since, err := strconv.Atoi(words[0])
		program.Must(m, err)
		if since > m.level {
			continue
		}
		rest := os.Expand(words[2], func(name string) string { return variables[name] })
		call, text, _ := strings.Cut(rest, " => ")
		switch words[1] {
		case "login":
			program.Must(m, s.Login(name+"-"+call))
			variables[call] = grid.UserID("custom", name+"-"+call).String()
		case "write":
			operation, _, _ := strings.Cut(call, " ")
			for field, value := range m.write(s, call) {
				variables[operation+"."+field] = fmt.Sprint(value)
			}
		case "refuse":
			if reply, err := s.Try(call); !strings.Contains(fmt.Sprint(err), "status 4") {
				m.Fatalf("%.200s was not refused: %v, %v", call, reply, err)
			}
		case "try":
			reply, err := s.Try(call)
			m.Log(call, reply, err)
		case "read":
			into.Replies[call] = s.AwaitText(m, call, text)
		case "find":
			s.AwaitText(m, call, text)
			into.Texts[call] = text
		case "admin":
			m.run(s, strings.Fields("admin "+call)...)
			if text != "" {
				into.Outputs[call] = text
			}
		default:
			m.Fatalf("play.txt has the unexpected line %s", line)
		}
	}
}

// write repeats a call while the server asks for a retry, as it does during a slow deletion.
func (m *maker) write(s game.Server, call string) (reply game.Reply) {
	var err error
	program.Eventually(m, call+" has finished", func() bool {
		reply, err = s.Try(call)
		return !strings.Contains(fmt.Sprint(err), "status 503")
	})
	program.Must(m, err)
	return reply
}

// playSockets writes what needs a connection, and leaves the players connected.
func (m *maker) playSockets(s game.Server, into *seen, messages int) {
	ctx := m.Context()
	var players []*client.Client
	var lobbies []*client.Room
	for i := range 3 {
		c, err := program.Dial(ctx, s.Addr, client.Options{Credential: client.Custom(fmt.Sprint("player-", i))})
		program.Must(m, err)
		m.Cleanup(func() { go c.Close() }) // Close would wait for a server that has stopped
		lobby, err := c.Join(ctx, "lobby", client.JoinOptions{Status: fmt.Sprint("player ", i)})
		program.Must(m, err)
		_, err = c.TrackStatus(ctx, "online")
		program.Must(m, err)
		_, err = c.Submit(ctx, leaderboard.SubmitRequest{Board: "coins", Score: 5})
		program.Must(m, err)
		players = append(players, c)
		lobbies = append(lobbies, lobby)
	}
	for i := range messages {
		lobby := lobbies[i%len(lobbies)]
		sent, err := lobby.Send(ctx, fmt.Sprint("message ", i))
		program.Must(m, err)
		switch i % 50 {
		case 7:
			_, err = lobby.Update(ctx, sent.Seq, "corrected")
		case 8:
			_, err = lobby.Remove(ctx, sent.Seq)
		}
		program.Must(m, err)
	}
	first := players[0]
	quiet, err := first.Join(ctx, "quiet", client.JoinOptions{})
	program.Must(m, err)
	_, err = quiet.Send(ctx, "only this")
	program.Must(m, err)
	into.User = first.User()
	into.Tokens, err = first.Tokens(ctx)
	program.Must(m, err)
	_, err = first.Submit(ctx, leaderboard.SubmitRequest{Board: "laps"})
	if fault.CodeOf(err) != fault.PermissionDenied {
		m.Fatalf("a player's score on an authoritative board: %v", err)
	}
	if m.level >= 2 {
		m.playTogether(players)
	}
}

// playTogether leaves a party, a matchmaker ticket and matches.
func (m *maker) playTogether(players []*client.Client) {
	ctx := m.Context()
	group, err := players[0].CreateParty(ctx, party.Settings{Open: true, Size: 4, Label: `{"mode":"duo"}`})
	program.Must(m, err)
	_, joinErr := players[1].JoinParty(ctx, group.ID())
	_, ticketErr := players[2].AddTicket(ctx, matchmaker.Ticket{Query: "*", Min: 4, Max: 4})
	relayed, err := players[1].CreateMatch(ctx)
	program.Must(m, joinErr, ticketErr, err)
	_, err = players[2].JoinMatch(ctx, relayed.ID())
	program.Must(m, err)
	if m.level >= 7 {
		_, err = players[0].HostedCreate(ctx, hosted.CreateRequest{Limit: 4, Public: true})
		program.Must(m, err)
	}
}
