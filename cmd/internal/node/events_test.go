package node

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestBufferedSubjectIsRepaired puts an event into the buffer as earlier releases wrote it.
func TestBufferedSubjectIsRepaired(t *testing.T) {
	c := testConfig(t)
	c.Events.File = filepath.Join(t.TempDir(), "events")
	startNode(t, c).events.take([]byte(`{"id":"1","subject":"a\u000ab","data":{"name":"a\u000ab"}}` + "\n"))
	var got []byte
	program.Eventually(t, "the event", func() bool {
		got, _ = os.ReadFile(c.Events.File)
		return len(got) > 0
	})
	if want := `{"id":"1","subject":"a` + "\ufffd" + `b","data":{"name":"a\u000ab"}}` + "\n"; string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
