package schedule

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

const noError = "<nil>"

func (w *world) wantErr(s *Scheduler, want string) {
	w.Helper()
	if got := fmt.Sprint(s.Err()); !strings.Contains(got, want) {
		w.Errorf("after %v, the error is %s, want %s", time.Since(w.began), got, want)
	}
}

func TestFailuresAreReportedUntilABackupSucceeds(t *testing.T) {
	simulate(t, func(w *world) {
		w.corrupt.Store(true)
		first, _ := w.start(1, 0)
		second, _ := w.start(1, 1)
		w.wantErr(first, noError)
		w.until(retryMin)
		w.wantErr(first, "corrupt")

		w.leader.Store(1)
		w.until(2 * time.Minute)
		w.wantErr(first, "corrupt")
		w.wantErr(second, "corrupt")

		w.corrupt.Store(false)
		w.until(4 * time.Minute)
		w.wantErr(first, noError)
		w.wantErr(second, noError)

		w.corrupt.Store(true)
		w.until(time.Hour + 4*time.Minute)
		w.wantErr(second, "corrupt")
	})
}

func TestUnreadableStoreIsReported(t *testing.T) {
	simulate(t, func(w *world) {
		w.create(w.name(1, 0))
		follower, _ := w.start(1, 1)
		moved := w.dir + "-moved"
		if err := errors.Join(os.Rename(w.dir, moved), os.WriteFile(w.dir, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		w.until(25 * time.Minute)
		w.wantErr(follower, w.dir)
		if err := errors.Join(os.Remove(w.dir), os.Rename(moved, w.dir)); err != nil {
			t.Fatal(err)
		}
		w.until(25*time.Minute + listInterval)
		w.wantErr(follower, noError)
	})
}

func TestOverdueBackupsAreReported(t *testing.T) {
	simulate(t, func(w *world) {
		follower, _ := w.start(1, 1)
		w.until(overdueAfter)
		w.wantErr(follower, noError)
		w.until(time.Hour)
		w.wantErr(follower, errOverdue.Error())
		w.create(w.name(1, time.Hour))
		w.until(3 * time.Hour)
		w.wantErr(follower, noError)
		w.until(4 * time.Hour)
		w.wantErr(follower, errOverdue.Error())
	})
}
