package spool

import (
	"bytes"
	"errors"
	"testing"
	"time"
)

const directLine = "direct\n"

func (w *world) sendDirectLine() error { return w.Send(w.Context(), []byte(directLine)) }

func TestSendFollowsEarlierLines(t *testing.T) {
	inWorld(t, func(w *world) {
		w.away.Store(true)
		w.Take(lines(0, 1000)) // several batches, which are not on disk yet
		if err := w.sendDirectLine(); err == nil {
			w.Fatal("the receiver is unavailable, but Send has succeeded")
		}
		w.away.Store(false)
		if err := w.sendDirectLine(); err != nil {
			w.Fatal(err)
		}
		w.want(lines(0, 1000), []byte(directLine))
		if st := w.Stats(); st.Emitted != 1001 || st.Delivered != 1001 {
			w.Errorf("%+v", st)
		}
	})
}

func TestSendNeedsNoDisk(t *testing.T) {
	inWorld(t, func(w *world) {
		w.broken.Store(true)
		w.send(1)
		if err := w.sendDirectLine(); err != nil {
			w.Fatal(err)
		}
		w.want([]byte(directLine))
	})
}

// A rejected line stays at the head of the spool until a newer one is accepted, or while it cannot be set aside.
func TestSendOvertakesRejectedLines(t *testing.T) {
	for _, newer := range []int{0, 1} {
		inWorld(t, func(w *world) {
			w.rejects = func(b []byte) bool { return bytes.Contains(b, lines(0, 1)) }
			w.tight.Store(true)
			w.send(1 + newer)
			time.Sleep(time.Minute)
			if err := w.sendDirectLine(); err != nil {
				w.Fatal(err)
			}
			w.want(lines(1, 1+newer), []byte(directLine))
		})
	}
}

func TestSendNeverSetsLinesAside(t *testing.T) {
	inWorld(t, func(w *world) {
		w.rejects = func(b []byte) bool { return string(b) == directLine }
		for range 20 {
			w.send(1)
			if err := w.sendDirectLine(); !errors.Is(err, rejection{}) {
				w.Fatal(err)
			}
		}
		w.want(lines(0, 20))
		if st := w.Stats(); st.Rejected != 0 {
			w.Errorf("%+v", st)
		}
	})
}
