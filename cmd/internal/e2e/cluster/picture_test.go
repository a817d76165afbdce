package cluster_test

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"image/color"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/docs/examples/nakama-js/browser"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

var pictureFile = flag.String("picture", "", "the `file` in which TestCrashPicture saves its picture")

// GitHub shows the picture at about half its width, so the pages are narrow and enlarged.
const (
	pictureWidth = 1600
	consoleWidth = 654 // fits the three nodes' columns
	consoleZoom  = 1.5
	gameWidth    = 416
	gameZoom     = 1.35
	pageHeight   = 900
)

// TestCrashPicture takes the README's picture, and checks what it claims: the node that runs a race is killed, the
// console shows it as dead, and the same race continues from the same positions.
func TestCrashPicture(t *testing.T) {
	t.Parallel()
	b, err := browser.Open(context.WithoutCancel(t.Context()), example, "")
	needs.Met(t, err)
	t.Cleanup(b.Close)
	project := t.TempDir()
	program.Run(t, "init", project)
	flags := []string{"--shards", "4", "--database-url", postgres.Start(t).Empty(t),
		"--script-dir", filepath.Join(project, "modules")}
	o := &testCluster{t, program.StartCluster(t, program.Options{Flags: flags})}

	game := "file://" + filepath.Join(project, "web", "index.html") + "?nodes=" + strings.Join(o.Addrs(), ",")
	ada, bo := openRacer(t, b, game), openRacer(t, b, game)
	program.Must(t, ada.page.Resize(gameWidth, pageHeight, gameZoom))
	ada.findRace("Ada")
	bo.findRace("Grace")
	both := racers{ada, bo}
	both.until(`$("lanes").children.length === 2`)
	both.runTo(0.3)
	killed := o.killTheRacesNode(both)

	// The players run on only now, so that they move while the console shows the node as dead.
	console := openClusterPage(o, b, killed)
	racers{ada}.runTo(0.7)
	racers{bo}.runTo(0.5)
	shots := map[string][]byte{"game.png": ada.captureOnGreen()}
	console.do(`document.querySelector(".node-map").parentElement.scrollLeft = 1000`) // to the nodes' columns
	shots["health.png"] = console.capture("main h1", "main div:has(+ [role=status])") // the heading, without the advice
	shots["nodes.png"] = console.capture(".node-map", ".node-map")
	picture := composePicture(t, b, shots)
	if *pictureFile != "" {
		program.Must(t, os.WriteFile(*pictureFile, picture, 0o644))
	}
}

// killTheRacesNode kills the node that runs the race, and returns its index. It checks that another node continues the
// same match from the same positions.
func (o *testCluster) killTheRacesNode(players racers) int {
	const race = `match.id + " with steps " + Object.keys(match.shared.runners).sort().map(
		(user) => match.shared.runners[user].steps)`
	// A match is saved every second. These changes take at least three, so the last steps have been saved.
	for _, light := range []string{"red", "green", "red"} {
		players[0].until(fmt.Sprintf(`$("light").className === %q`, light))
	}
	before := players[0].do(race)
	killed := o.runsTheMatch()
	o.Nodes[killed].Kill()
	next := o.runsTheMatch()

	// Only the new node can change the light.
	players.do(`window.changes = 0; match.on("shared", () => changes++)`)
	players.until(`changes > 2 && $("connection").className === "connected"`)
	for _, player := range players {
		if after := player.do(race); after != before {
			o.Fatalf("the race was %s, and is now %s", before, after)
		}
	}
	o.Logf("killed node %d, and node %d continues %s", killed+1, next+1, before)
	return killed
}

// openClusterPage opens the console on a surviving node, and waits until it shows exactly the killed node as dead.
func openClusterPage(o *testCluster, b *browser.Browser, killed int) racer {
	var link string
	program.Eventually(o.T, "a login link", func() bool {
		link = o.Nodes[(killed+1)%len(o.Nodes)].ConsoleLink(o.Context())
		return strings.HasPrefix(link, "http")
	})
	console := openRacer(o.T, b, link)
	program.Must(o.T, console.page.Resize(consoleWidth, pageHeight, consoleZoom))
	console.until(`document.querySelector("a[href$='/cluster']") !== null`)
	console.do(`document.querySelector("a[href$='/cluster']").click()`)
	for i := range o.Nodes {
		state := "Live"
		if i == killed {
			state = "Dead"
		}
		console.until(fmt.Sprintf(
			`/Node %d\s*%s/.test(document.querySelector(".node-map thead").innerText)`, i+1, state))
	}
	return console
}

func (r racer) capture(top, bottom string) []byte {
	r.t.Helper()
	picture, err := r.page.Capture(top, bottom)
	program.Must(r.t, err)
	return picture
}

// captureOnGreen returns a screenshot of the running race. It looks at the screenshot itself, because on a busy machine
// the light changes while one is taken.
func (r racer) captureOnGreen() (picture []byte) {
	green := color.RGBA{R: 0x3d, G: 0xdc, B: 0x84, A: 0xff} // from the game's style
	const lampY = 90                                        // about the lamp's centre
	program.Eventually(r.t, "a screenshot on green", func() bool {
		r.until(`$("light").className === "green"`)
		picture = r.capture("section", "section")
		shot, err := png.Decode(bytes.NewReader(picture))
		program.Must(r.t, err)
		return color.RGBAModel.Convert(shot.At(shot.Bounds().Dx()/2, lampY)) == green
	})
	return picture
}

// composePicture puts the screenshots side by side, under their captions.
func composePicture(t *testing.T, b *browser.Browser, shots map[string][]byte) []byte {
	dir := t.TempDir()
	for name, shot := range shots {
		program.Must(t, os.WriteFile(filepath.Join(dir, name), shot, 0o600))
	}
	layout, err := os.ReadFile("testdata/picture.html")
	program.Must(t, err)
	file := filepath.Join(dir, "picture.html")
	program.Must(t, os.WriteFile(file, layout, 0o600))
	page := openRacer(t, b, "file://"+file)
	program.Must(t, page.page.Resize(pictureWidth, pageHeight, 1))
	page.until(fmt.Sprintf(
		`[...document.images].filter((image) => image.complete && image.naturalWidth).length === %d`, len(shots)))
	return page.capture("main", "main")
}
