package languages_test

import (
	"os"
	"testing"
	"time"
)

// playBeforeSaving leaves a match with a timer, a player who is connected, and one who may return.
func (x *table) playBeforeSaving() {
	x.seat("ada", "bo")
	x.leave("bo", replaced)
	x.say("ada", `["after",3]`)
	x.wait(time.Second)
	x.signal("")
}

// testdata has what the libraries of 785f81a77 saved after playBeforeSaving.
func TestMatchSavedByTheLastRelease(t *testing.T) {
	for _, language := range []string{"TypeScript", "Lua"} {
		t.Run(language, func(t *testing.T) {
			x := newTable(t, startServer(t, language), false)
			x.playBeforeSaving() // only so that the table knows the sessions
			saved, err := os.ReadFile("testdata/" + language + ".saved")
			x.must(err)
			x.open()
			x.must(x.handler.Restore(0, x.settings, saved))
			x.say("ada", `["whisper","ada"]`, `["after",1]`)
			x.wantDone(`ada ["secret","psst"]`)
			x.wait(9 * time.Second)
			x.wantLog("ring 1 at 2, ring 3 at 3, leave bo 1")
		})
	}
}
