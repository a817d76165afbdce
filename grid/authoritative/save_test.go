package authoritative_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
)

// waysToLoseTheHost leave node 2 with only the checkpoint.
var waysToLoseTheHost = map[string]func(*world){
	"crash": func(w *world) { w.dead.Store(1) },
	"stop":  func(w *world) { w.hosts[1].Close(w.Context()) },
}

func TestLargeStateSurvivesItsHost(t *testing.T) {
	for name, lose := range waysToLoseTheHost {
		for _, sizes := range [][]int{
			{300 << 10}, {3 << 20, 600 << 10}, {2 << 20, 1}, {authoritative.StateBytesMax - 1},
		} {
			inWorld(t, func(w *world) {
				id := w.create("saved")
				ann := w.joined("ann", id)
				for _, size := range sizes {
					w.send(ann, id, fmt.Sprint("grow ", size))
					time.Sleep(12 * tick)
				}
				lose(w)
				w.lead(2)
				answer, err := w.signal(id, "")
				want := fmt.Sprintf("count %d, ballast %d", len(sizes), sizes[len(sizes)-1])
				w.want(name, fmt.Sprint(answer, err), want)
			})
		}
	}
}

func TestMatchIsNotRewoundToAnOldCheckpoint(t *testing.T) {
	for name, lose := range waysToLoseTheHost {
		for _, cause := range []string{"closure", fmt.Sprint("grow ", authoritative.StateBytesMax)} {
			inWorld(t, func(w *world) {
				id := w.create("saved")
				w.send(w.joined("ann", id), id, cause)
				time.Sleep(35 * tick)
				w.is(id, "count")
				w.want("logs", w.logs.take(), "cannot checkpoint match")
				lose(w)
				w.lead(2)
				answer, err := w.signal(id, "")
				w.want(name, fmt.Sprint(answer, err), "NOT_FOUND")
				w.want("on the stream", w.onStream(id), "0")
			})
		}
	}
}

func TestCheckpointsResumeAfterAFailure(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.joined("ann", id)
		w.send(ann, id, "closure")
		time.Sleep(35 * tick)
		w.send(ann, id, "repair")
		time.Sleep(12 * tick)
		w.dead.Store(1)
		w.lead(2)
		w.is(id, "count 1")
	})
}
