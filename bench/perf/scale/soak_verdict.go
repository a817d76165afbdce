package scale

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

const (
	// warmUp is the initial period in which heap growth is ignored. It is long enough for the
	// temporary state of a departed player to expire.
	warmUp = 12 * time.Minute
	// departedMin is how many players must leave after the warm-up. With fewer, noise and the last
	// slots' first use of a feature could be mistaken for a leak.
	departedMin = 90_000
	// leakBytesMax is the most heap growth per departed player that is not considered a leak. It is
	// less than the size of one map entry keyed by user ID.
	leakBytesMax = 24
	// accountBytesMax limits the growth of the accounts per departed player.
	accountBytesMax = 256
	// cacheMiBMax is the sum of the default sizes of the storage caches: the record store's block
	// cache with its memtables, its row cache, and the log's memtables and block cache.
	cacheMiBMax = 64 + 32 + 25
)

// judge reports the growth of each part of the heap, and checks it if the run was long enough.
func judge(r *report.Report, samples []sample) {
	last := &samples[len(samples)-1]
	warm := slices.IndexFunc(samples, func(s sample) bool { return s.at >= warmUp })
	long := warm >= 0 && last.departed-samples[warm].departed >= departedMin
	if long {
		samples = samples[warm:]
	}
	r.Metric("departed players", last.departed, "")
	r.Metric("live heap: "+accountsPart, last.accounts()/(1<<20), "MiB")
	r.Metric("live heap: "+cachesPart, last.caches()/(1<<20), "MiB")
	r.Metric("live heap: rest", last.rest()/(1<<20), "MiB")
	if !long {
		r.Check("TOO SHORT TO JUDGE MEMORY", true,
			"%s players must leave after a warm-up of %.0f minutes; by default, use --minutes 30",
			count(departedMin), warmUp.Minutes())
		return
	}
	rest, accounts := growth(samples, (*sample).rest), growth(samples, (*sample).accounts)
	r.Metric("heap growth: rest", rest, perDeparted)
	reportGrowth(r, "heap growth: ", samples, func(s *sample) map[string]float64 { return s.heap })
	reportGrowth(r, "state growth: ", samples,
		func(s *sample) map[string]float64 { return s.state })
	r.Check("apart from accounts and storage caches, memory is flat", rest <= leakBytesMax,
		"%.1f %s after the warm-up; at most %d", rest, perDeparted, leakBytesMax)
	// Accounts must grow. If they do not, the heap profile was misread.
	r.Check("accounts are small", accounts > 0 && accounts <= accountBytesMax,
		"%.0f %s; at most %d", accounts, perDeparted, accountBytesMax)
	r.Check("storage caches are within their limits", last.caches() <= cacheMiBMax<<20,
		"%.0f MiB; at most %d", last.caches()/(1<<20), cacheMiBMax)
}

const perDeparted = "bytes per departed player"

// reportGrowth adds a metric for each memory category that grows or shrinks by at least a byte per
// departed player.
func reportGrowth(
	r *report.Report, prefix string, samples []sample, parts func(*sample) map[string]float64,
) {
	for _, name := range slices.Sorted(maps.Keys(parts(&samples[len(samples)-1]))) {
		bytes := growth(samples, func(s *sample) float64 { return parts(s)[name] })
		if math.Abs(bytes) >= 1 {
			r.Metric(prefix+name, bytes, perDeparted)
		}
	}
}

// growth returns the change of a value per departed player. It is the median slope between samples
// that are half of the run apart, so a temporary buffer in a few samples has no effect.
func growth(samples []sample, value func(*sample) float64) float64 {
	var slopes []float64
	for i, k := 0, len(samples)/2; k < len(samples); i, k = i+1, k+1 {
		from, to := &samples[i], &samples[k]
		slopes = append(slopes, (value(to)-value(from))/max(1, to.departed-from.departed))
	}
	return report.Median(slopes)
}
