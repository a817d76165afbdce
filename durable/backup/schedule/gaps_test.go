package schedule

import (
	"testing"
	"time"
)

func TestLastBackupWithADamagedPeriodIsKept(t *testing.T) {
	simulate(t, func(w *world) {
		whole := func(hour time.Duration) string { return w.name(1, hour*time.Hour) }
		marker := func(hour time.Duration) string { return whole(hour) + ".gaps" }
		_, stop := w.start(1, 0)
		w.start(1, 1)
		w.until(90 * time.Minute)
		w.gaps.Store([]string{"monday"})
		w.until(210 * time.Minute)
		w.wantLog("missing=[monday]")

		// The new leader learns from the store which backups have which period.
		stop()
		w.leader.Store(1)
		w.gaps.Store([]string{"monday", "tuesday"})
		w.until(8*time.Hour + time.Minute)
		w.wantFiles(whole(1), whole(3), marker(3), whole(7), marker(7), whole(8), marker(8))

		w.gaps.Store([]string{"tuesday"})
		w.until(9*time.Hour + time.Minute)
		w.wantFiles(whole(3), marker(3), whole(8), marker(8), whole(9), marker(9))

		w.gaps.Store([]string{})
		w.until(10*time.Hour + time.Minute)
		w.wantFiles(whole(9), marker(9), whole(10))
	})
}
