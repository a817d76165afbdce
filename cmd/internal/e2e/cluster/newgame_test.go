package cluster_test

import (
	"bytes"
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// TestNewGameSurvivesItsNode plays the game from "throng init" in Chromium, opened as a file. In the middle of the
// race, one page is frozen for a moment and stays in the background. Then the node that runs the match and holds both
// players' connections is killed.
func TestNewGameSurvivesItsNode(t *testing.T) {
	t.Parallel()
	for _, language := range []string{"typescript", "lua"} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			playNewGame(t, language)
		})
	}
}

func playNewGame(t *testing.T, language string) {
	b, err := browser.Open(context.WithoutCancel(t.Context()), example, "")
	needs.Met(t, err)
	t.Cleanup(b.Close)
	project := t.TempDir()
	program.Run(t, "init", "--lang", language, project)
	o := startCluster(t, "--database-url", postgres.Start(t).Empty(t),
		"--script-dir", filepath.Join(project, "modules"))
	pageAt := func(node int) string {
		page := url.URL{Scheme: "file", Path: filepath.Join(project, "web", "index.html"),
			RawQuery: "nodes=" + o.Addrs()[node]}
		return page.String()
	}

	const name = "<b>Ada</b>" // must not be shown as markup
	ada, bo := openRacer(t, b, pageAt(0)), openRacer(t, b, pageAt(0))
	both := racers{ada, bo}
	ada.findRace("Admin")
	ada.until(`$("error").innerText === "That name is reserved."`)
	ada.findRace(name)
	bo.findRace("Bo")
	both.until(fmt.Sprintf(`$("lanes").innerText.includes(%q) && $("lanes").innerText.includes("Bo")`, name))
	both.moveSmoothly()
	program.Must(t, bo.page.Freeze(func() { racers{ada}.runTo(0.25) }))
	both.runTo(0.3)

	// The match can start on any node, so the players reload the page to move there. The light's changes show that the
	// match has run for long enough to save their progress.
	var host int
	for together := false; !together; {
		host = o.runsTheMatch()
		both.do(fmt.Sprintf(`window.stale = true; location.href = %q`, pageAt(host)))
		both.until(`!window.stale && $("lanes").children.length === 2`)
		ada.until(`$("light").className === "red"`)
		ada.until(`$("light").className === "green"`)
		there := "connected to ws://" + o.Nodes[host].Place.Client
		together = o.runsTheMatch() == host && ada.connection() == there && bo.connection() == there
	}
	// With all addresses from the start, the pages would have chosen their nodes at random.
	for _, addr := range slices.Delete(o.Addrs(), host, host+1) {
		both.do(fmt.Sprintf(`client.core.connection.dialer.addresses.push(new URL("http://%s"))`, addr))
	}
	bo.until(`document.hidden`)
	both.do(`window.states = []; client.on("state", () => states.push($("connection").innerText))`)
	o.Nodes[host].Kill()
	t.Logf("killed node %d at %s, which ran the match and held both connections", host+1, o.Nodes[host].Place.Client)

	both.until(`states.includes("reconnecting") && $("connection").className === "connected"`)
	both.do(`window.changes = 0; match.on("shared", () => changes++)`)
	both.until(`changes > 2`)
	for _, r := range both {
		t.Log(r.do(`states.join(", then ") + "; progress " + ` + progress))
		if r.do(`String(`+progress+` > 0)`) != "true" {
			t.Error("the race has started again")
		}
	}
	racers{ada}.moveSmoothly()
	both.runTo(0.6)
	racers{ada}.runTo(1)
	ada.until(`$("status").innerText === "You win!"`)
	bo.until(`$("status").innerText === "You lose."`)
	both.until(`!$("play").hidden && $("error").innerText === ""`)
	// The page reads the leaderboard once, and the reward may have needed a retry by then.
	both.until(fmt.Sprintf(`showLeaders().then(() => $("leaders").innerText === %q)`, name+": 1"))
	t.Log("both pages show the result, and the leaderboard", ada.do(`$("leaders").innerText`))
}

// progress is a JavaScript expression for the player's position, from 0 to 1.
const progress = `(match.shared.runners[client.userId].steps / match.shared.race.goal)`

// A racer is a page with the game from "throng init". Its scripts can use the globals of game.js.
type racer struct {
	t    *testing.T
	page *browser.Page
}

func openRacer(t *testing.T, b *browser.Browser, url string) racer {
	page, err := b.Page(url)
	program.Must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			shown, _ := page.Eval("document.body.innerText")
			t.Logf("a page shows:\n%s", shown)
		}
	})
	return racer{t, page}
}

// do runs a script, and returns its value as text.
func (r racer) do(script string) string {
	r.t.Helper()
	text, err := r.page.Eval(fmt.Sprintf("String(eval(%q))", script))
	program.Must(r.t, err)
	return text
}

// until waits for a condition. It ignores errors, because the page may be loading.
func (r racer) until(condition string) {
	r.t.Helper()
	program.Eventually(r.t, condition, func() bool {
		text, _ := r.page.Eval("Promise.resolve(" + condition + ").then(String)")
		return text == "true"
	})
}

func (r racer) connection() string { return r.do(`$("connection").innerText`) }

func (r racer) findRace(name string) {
	r.t.Helper()
	r.until(`!$("play").hidden`)
	r.do(fmt.Sprintf(`$("name").value = %q; $("play").requestSubmit()`, name))
}

type racers []racer

func (all racers) do(script string) {
	for _, r := range all {
		r.t.Helper()
		r.do(script)
	}
}

func (all racers) until(condition string) {
	for _, r := range all {
		r.t.Helper()
		r.until(condition)
	}
}

// runTo makes each player press the space bar on green, until the player is at least this far. A press waits for the
// previous step to show, or for the light to change. So a slow machine cannot queue enough steps to finish early.
func (all racers) runTo(goal float64) {
	all.do(fmt.Sprintf(`{
		let last;
		const stop = match.on("shared", ({race}) => {
			const now = race.light + %[1]s;
			if (%[1]s >= %[2]v) return stop();
			if (now !== last && now.startsWith("green")) dispatchEvent(new KeyboardEvent("keydown", {code: "Space"}));
			last = now;
		});
	}`, progress, goal))
	all.until(fmt.Sprintf("%s >= %v", progress, goal))
}

// moveSmoothly takes ten steps, and checks that each page draws its runner between the positions of the ticks.
func (all racers) moveSmoothly() {
	all.do(`window.drawn = new Set(); {
		const {style} = document.querySelector(".mine");
		const note = () => drawn.add(+(50 * style.getPropertyValue("--progress")).toFixed(3));
		new MutationObserver(note).observe($(client.userId), {attributes: true});
	}`)
	from, _ := strconv.ParseFloat(all[0].do(progress), 64)
	all.runTo(from + 0.2)
	all.until(`[...drawn].some((steps) => steps % 1)`)
	for _, r := range all {
		r.t.Log(r.do(`drawn.size + " positions were drawn for ten steps: " + [...drawn].slice(0, 12)`))
	}
}

// TestBotsSurviveANode runs the bots from "throng init" on three nodes, and kills one.
func TestBotsSurviveANode(t *testing.T) {
	t.Parallel()
	node, err := exec.LookPath("node")
	needs.Met(t, err)
	project := t.TempDir()
	program.Run(t, "init", project)
	o := startCluster(t, "--database-url", postgres.Start(t).Empty(t),
		"--script-dir", filepath.Join(project, "modules"))
	bots := func(args string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), node, strings.Fields("bots/throng-bots.mjs bots/racer.mjs --nodes "+
			strings.Join(o.Addrs(), ",")+" "+args)...)
		cmd.Dir = project
		return cmd
	}
	for args, want := range map[string]string{
		"--count 0": "exit status 2: Error: --count is",
		"--count 1 --ramp 0 --duration 0.5 --max-p99 0":       "exit status 1: (?s:.*)FAILED: connect has",
		"--count 1 --ramp 0 --duration 0 --max-p99 greeet=10": "exit status 1: (?s:.*)FAILED: greeet never ran",
	} {
		out, err := bots(args).CombinedOutput()
		if !regexp.MustCompile(want).MatchString(fmt.Sprintf("%v: %s", err, out)) {
			t.Errorf("%s: %v: %s", args, err, out)
		}
	}
	var out bytes.Buffer
	cmd := bots("--count 20 --threads 2 --ramp 1 --duration 600 --max-errors 50")
	cmd.Stdout, cmd.Stderr = &out, t.Output()
	program.Must(t, cmd.Start())
	const host = 0
	program.Eventually(t, "the node runs a race", func() bool {
		m, _ := o.Nodes[host].Metrics(t.Context())
		return m["throng_match_ticks_total"] > 30
	})
	o.Nodes[host].Kill()
	backend, err := o.Dial(t.Context(), (host+1)%3, client.Options{Patience: program.Patience})
	program.Must(t, err)
	defer backend.Close()
	program.Eventually(t, "eight winners", func() bool {
		page, _ := backend.Page(t.Context(), leaderboard.PageRequest{Board: "wins", Limit: 10})
		return len(page.Records) >= 8
	})
	program.Must(t, cmd.Process.Signal(os.Interrupt))
	if err := cmd.Wait(); err != nil || !strings.Contains(out.String(), "\nfunction:greet ") {
		t.Errorf("the bots failed: %v", err)
	}
	t.Logf("\n%s", &out)
}
