package httpserver

import (
	"testing"
	"time"
)

func TestDates(t *testing.T) {
	var d dates
	for _, step := range []struct {
		millis int64
		want   string
	}{{0, "00"}, {999, "00"}, {1000, "01"}, {0, "00"}} {
		if got := d.at(time.UnixMilli(step.millis)); got != "Thu, 01 Jan 1970 00:00:"+step.want+" GMT" {
			t.Errorf("at %d ms: %s", step.millis, got)
		}
	}
}
