package report

import (
	"os"
	"strconv"
	"strings"
)

// Ticks is how the time of all processors was spent since the machine began; zero where the system
// does not tell.
type Ticks struct{ all, stolen float64 }

// ReadTicks returns them as they are now.
func ReadTicks() Ticks {
	stat, _ := os.ReadFile("/proc/stat")
	return parseTicks(string(stat))
}

func parseTicks(stat string) (t Ticks) {
	line, _, _ := strings.Cut(stat, "\n")
	if fields := strings.Fields(line); len(fields) > 8 && fields[0] == "cpu" {
		for _, f := range fields[1:9] { // the last is what was stolen
			t.stolen, _ = strconv.ParseFloat(f, 64)
			t.all += t.stolen
		}
	}
	return t
}

// StolenSince returns how many % of its processors' time the host of a virtual machine has given to
// others. Above a few, times say more about those than about what is measured.
func (t Ticks) StolenSince(was Ticks) float64 {
	return 100 * (t.stolen - was.stolen) / max(1, t.all-was.all)
}
