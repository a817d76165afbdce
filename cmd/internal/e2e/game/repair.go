package game

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
)

// Repair writes the state that only staff can read: a planned maintenance, a reversed reward and a
// deleted player's tombstone. It reverses all rewards so far, so call it before Fill. The returned
// function checks that state on another server, and restores the player there.
func Repair(t testing.TB, s Server) (check func(Server)) {
	t.Helper()
	program.Must(t, s.Login("overpaid"), s.Login("returning"))
	overpaid := grid.UserID("custom", "overpaid")
	s.Do(t, fmt.Sprintf(`function.call {"name":"reward","payload":"%v"}`, overpaid))
	s.Admin(t, "damage", "reverse", "--function", "reward", "--version", "1")
	s.Admin(t, "maintenance", "close", "--at", "24h", "--message", "Back soon.")
	export := filepath.Join(t.TempDir(), "player.json")
	program.Must(t, os.WriteFile(export, []byte(s.Admin(t, "user", "export", "returning")), 0o600))
	s.Admin(t, "user", "delete", "returning", "--yes")

	return func(s Server) {
		t.Helper()
		ledger := s.Do(t, fmt.Sprintf(`wallet.ledger {"user":"%v"}`, overpaid))
		if !strings.Contains(fmt.Sprint(ledger), "reverses:{") {
			t.Errorf("the ledger has no reversal: %v", ledger)
		}
		if said := s.Admin(t, "maintenance", "status"); !strings.Contains(said, "Back soon.") {
			t.Errorf("the planned maintenance is lost:\n%s", said)
		}
		s.Admin(t, "user", "import", export)
		s.Do(t, `account.find {"name":"returning"}`) // without a tombstone, the name is generated
	}
}
