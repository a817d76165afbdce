// Package golden_test checks that the features still write and read the bytes of release 0.7.0.
//
// Each scene plays a short game against real slots and record tables in memory, at feature level 7, with a fixed clock
// and fixed random bytes. Its transcript must equal the file of the same name in testdata. A line starts with the
// number and name of a step, followed by one of these items. Bytes are in hex, or hashed if they are long.
//
//	request KIND BYTES                         a client's request
//	key KIND BYTES                             the routing key that Prepare chose
//	query KIND slot=N BYTES -> REPLY           slots=N if N slots gave the same reply
//	command KIND slot=N BYTES -> REPLY state=  followed by the slot's digest
//	message KIND FROM>TO BYTES                 an outbox message
//	push KIND RECIPIENT BYTES
//	commit KIND BYTES -> REPLY                 a command in a record transaction
//	put TABLE KEY COLUMNS DOCUMENT
//	delete TABLE KEY
//	reply BYTES                                or: error CODE REASON
//	value …                                    a decoded reply or push, without its zero fields
//	snapshot slot=N BYTES
//
// Matching lines also show that today's code reads the release's bytes: slots apply commands from their log format,
// later steps read the rows that earlier steps wrote, and after a snapshot the game goes on with the decoded slots.
//
// # The recording
//
// The files were recorded by copying this folder into a checkout of 9f5f8bdfb, and running there:
//
//	go test ./grid/internal/golden -rewrite
//
// Never rewrite them with later code, which would compare that code with itself. To add a step, record in such a
// checkout again. The scenes must therefore compile at both commits. A mismatch means that nodes of the two releases
// would disagree during an upgrade. The error of a command is part of its slot's state, so rewording it needs a
// feature level.
package golden_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

var rewrite = flag.Bool("rewrite", false, "write testdata instead of comparing; only for a checkout of 9f5f8bdfb")

var scenes = []struct {
	name string
	play func(*game)
}{
	{"accounts", playAccounts},
	{"account_imports", playAccountImports},
	{"sessions", playSessions},
	{"streams", playStreams},
	{"slots", playSlots},
	{"parties", playParties},
	{"chat", playChat},
	{"chat_archive", playChatArchive},
	{"boards", playBoards},
	{"striped_boards", playStripedBoards},
	{"tournaments", playTournaments},
	{"matchmaker", playMatchmaker},
	{"matches", playMatches},
	{"turns", playTurns},
	{"modules", playModules},
	{"jobs", playJobs},
	{"staff", playStaff},
	{"storage", playStorage},
	{"profiles", playProfiles},
	{"wallets", playWallets},
	{"purchases", playPurchases},
	{"bundles", playBundles},
	{"friends", playFriends},
	{"groups", playGroups},
	{"notifications", playNotifications},
}

func TestGolden(t *testing.T) {
	for _, scene := range scenes {
		t.Run(scene.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g := newGame(t)
				// Deferred, because the lines before a failed step often explain the failure.
				defer func() { compare(t, scene.name, g.transcript.lines) }()
				scene.play(g)
				g.snapshot()
			})
		})
	}
}

// TestComplete checks that the recording contains every operation, command and table that testdata/declared.txt
// lists, and that each of them still exists. The list is from feature level 3, for which the scenes were written.
func TestComplete(t *testing.T) {
	var declared []string
	for _, op := range slices.Concat(slot.Ops(new(grid.Services)), slot.Commands()) {
		declared = append(declared, fmt.Sprintf("%04x %s", uint16(op.Kind), op.Name))
	}
	for _, table := range slot.Tables() {
		declared = append(declared, table.Name+" table")
	}
	recorded := map[string]bool{}
	for _, scene := range scenes {
		for _, line := range recording(t, scene.name) {
			if f := strings.Fields(line); slices.Contains([]string{"request", "command", "message", "put"}, f[1]) {
				recorded[f[2]] = true
			}
		}
	}
	for _, line := range recording(t, "declared") {
		if !recorded[strings.Fields(line)[0]] {
			t.Errorf("%s does not appear in the recording", line)
		}
		if !slices.Contains(declared, line) {
			t.Errorf("%s was removed or renamed", line)
		}
	}
}

func pathOf(name string) string { return filepath.Join("testdata", name+".txt") }

func recording(t *testing.T, name string) []string {
	text, err := os.ReadFile(pathOf(name))
	if err != nil {
		t.Fatal(err)
	}
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
}

// compare reports the first lines that differ from a recording.
func compare(t *testing.T, name string, got []string) {
	if *rewrite {
		if err := os.WriteFile(pathOf(name), []byte(strings.Join(got, "\n")+"\n"), 0o644); err != nil {
			t.Error(err)
		}
		return
	}
	want, same := recording(t, name), 0
	for same < min(len(want), len(got)) && want[same] == got[same] {
		same++
	}
	if same < max(len(want), len(got)) {
		from := func(lines []string) string { return strings.Join(lines[same:min(same+3, len(lines))], "\n\t") }
		t.Errorf("%s: the release has\n\t%s\nbut this code has\n\t%s", pathOf(name), from(want), from(got))
	}
}
