package httpserver

import (
	"net/http"
	"sync/atomic"
	"time"
)

// dates has the header Date, which net/http would format for each answer.
type dates struct{ latest atomic.Pointer[date] }

type date struct {
	second int64
	header []string // shared by answers: nobody changes it
}

func (d *dates) at(now time.Time) []string {
	l := d.latest.Load()
	if l == nil || l.second != now.Unix() {
		l = &date{now.Unix(), []string{now.UTC().Format(http.TimeFormat)}}
		d.latest.Store(l)
	}
	return l.header
}
