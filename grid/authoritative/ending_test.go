package authoritative_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
)

func TestOperatorStopsAMatch(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.resumablePlayer("ann", id)
		if err := w.hosts[2].Stop(w.Context(), id); err != nil {
			w.Fatal(err)
		}
		if err := w.hosts[2].Stop(w.Context(), id); fault.CodeOf(err) != fault.NotFound {
			w.Errorf("the match still exists after Stop has returned: %v", err)
		}
		if told := w.told.take(); strings.Count(told, "terminate") != 1 {
			w.Errorf("want one call of Terminate: %s", told)
		}
		if got := w.endingOf(ann, id); got != "match.stopped" {
			w.Errorf("the ending is %q", got)
		}
	})
}
