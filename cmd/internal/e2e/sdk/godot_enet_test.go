package sdk_test

import (
	"bufio"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
)

// These tests run the scripts in netio/godot/test/peers, each of which has many players in one process.

var (
	godotSeed     = flag.Int("godot.seed", 1, "the first seed of TestGodotMatchesENet")
	godotSeeds    = flag.Int("godot.seeds", seedsAtOnce, "its number of seeds")
	godotReleased = flag.Bool("godot.released", false,
		"run TestGodotMatchesENet and TestGodotTraffic with the addon of the last release")
)

// seedsAtOnce is how many games share a process, and a killed node.
const seedsAtOnce = 5

// peersProject returns a project that has the test scripts and the addon to test.
func peersProject(t *testing.T) string {
	godot.ready(t)
	if !*godotReleased {
		return godotDir
	}
	dir := program.Released(t, program.LastRelease, "netio/godot")
	program.Must(t, run(godotDir, "cp", "-r", "test/peers", dir+"/test"), importProject(dir))
	return dir
}

// runPeers runs a script, and returns what it has printed. It passes each line to onLine, and then sends the script
// a line of input.
func runPeers(t *testing.T, project string, addrs []string, onLine func(string), script string, args ...string) string {
	const timeout = "600" // seconds; a script gives up by itself long before
	start := []string{"timeout", timeout, "godot", "--headless", "--no-header", "-s", "test/peers/" + script, "--"}
	cmd := command(project, slices.Concat(start, args)...)
	cmd.Env = slices.Concat(cmd.Env, godotHome(t.TempDir()), []string{"ADDRESSES=" + strings.Join(addrs, ",")})
	cmd.Stderr = &godotLog{t: t}
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	program.Must(t, inErr, outErr)
	wait, err := program.StartChild(cmd)
	program.Must(t, err)
	var printed strings.Builder
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fmt.Fprintln(&printed, lines.Text())
		onLine(lines.Text())
		fmt.Fprintln(in, "go on")
	}
	program.Must(t, wait())
	return printed.String()
}

// TestGodotMatchesENet plays random games on ENet and on three nodes, with cuts and a killed node.
func TestGodotMatchesENet(t *testing.T) {
	t.Parallel()
	project := peersProject(t)
	cluster := program.StartCluster(t, program.Options{Limits: true, Flags: []string{"--session-grace", "10m"}})
	var all []string
	for i := range *godotSeeds {
		all = append(all, strconv.Itoa(*godotSeed+i))
	}
	turn := 0
	for seeds := range slices.Chunk(all, seedsAtOnce) {
		node := cluster.Nodes[turn%len(cluster.Nodes)]
		killAfter := time.Duration(1+turn%4) * time.Second // a game takes longer than this
		turn++
		kill := func(line string) {
			if line == "playing on Throng" {
				time.Sleep(killAfter)
				node.Kill()
			}
		}
		out := runPeers(t, project, cluster.Addrs(), kill, "differential.gd", seeds...)
		t.Log(out)
		if strings.Count(out, ": same, ") != len(seeds) {
			t.Fail()
		}
		program.Must(t, node.Start(t.Context()), cluster.Ready(t.Context()))
	}
}

func TestGodotPeerRules(t *testing.T) {
	t.Parallel()
	godot.ready(t)
	addr := program.Serve(t, t.TempDir(), "--log-level", "error")
	if out := runPeers(t, godotDir, []string{addr}, func(string) {}, "rules.gd"); out != "0 failed\n" {
		t.Error(out)
	}
}

// TestGodotTraffic counts the server's work for sixteen moving players. It counts by frame, because one process may
// be too slow for 60 frames a second.
func TestGodotTraffic(t *testing.T) {
	t.Parallel()
	const frames, guests = 180, 15 // as in crowd.gd
	project := peersProject(t)
	addr, admin := program.ServeHTTP(t, t.TempDir(), "--log-level", "error")
	var readings []program.Metrics
	read := func(string) { readings = append(readings, program.Scrape(t, admin)) }
	out := runPeers(t, project, []string{addr}, read, "crowd.gd")
	if len(readings) != 3 {
		t.Fatal(out)
	}
	perFrame := func(name string) float64 {
		name = "throng_" + name + "_total"
		return (readings[1].Values[name] - readings[0].Values[name]) / frames
	}
	t.Logf("%sat 60 frames a second, the server receives %.0f messages and %.0f bytes, and sends %.0f and %.0f", out,
		60*perFrame("frames_received"), 60*perFrame("received_bytes"),
		60*perFrame("frames_sent"), 60*perFrame("sent_bytes"))
	// Each link carries a message in each direction. Pings and acknowledgements follow the clock, so they add as many
	// again at a few frames a second. Links between all players would need guests² messages.
	if messages := perFrame("frames_received"); messages < guests || messages > guests*guests/2 {
		t.Errorf("%.1f messages in each frame", messages)
	}
	if !strings.HasSuffix(out, "\n0 frozen\n") {
		t.Error("some players did not see others move")
	}
}

// TestGodotVersionsRefuseEachOther has a player with the current addon meet one whose peers have a later protocol.
func TestGodotVersionsRefuseEachOther(t *testing.T) {
	t.Parallel()
	godot.ready(t)
	dir := t.TempDir()
	program.Must(t, run(godotDir, "cp", "-r", "addons", "test", "project.godot", dir),
		run(dir, "sed", "-i", "s/^const VERSION := .*/const VERSION := 255/", "addons/throng/internal/peer_link.gd"))
	addr := program.Serve(t, t.TempDir(), "--log-level", "error")
	current, later := godot.start(t), godotIn(dir).start(t)
	refuse := func(host, guest *player, hostAge, guestAge string) {
		name := unique()
		host.do("join", "named", name, "")
		host.gets("1", "peer")
		guest.do("join", "named", name, "")
		got := guest.start("peer").fails("FAILED_PRECONDITION", false)
		if want := "has " + hostAge + " Throng addon"; !strings.Contains(got.Message, want) {
			t.Errorf("got %q, want %q", got.Message, want)
		}
		host.sees("peer connected")
		host.sees("error the player with the session "+guest.do("session"),
			" was refused, because its game has "+guestAge+" Throng addon")
	}
	refuse(current.connect(t, addr), later.connect(t, addr), "an older", "a newer")
	refuse(later.connect(t, addr), current.connect(t, addr), "a newer", "an older")
}
