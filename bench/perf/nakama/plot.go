package nakama

import (
	"fmt"
	"html"
	"math"

	"github.com/thronggrid/throng/bench/report"
)

// The plot's layout, in pixels.
const (
	plotWidth = 840
	margin    = 20
	barsLeft  = 250
	barsTop   = 120
	barLength = 450
	barPitch  = 13
	rowGap    = 11
)

type svg []byte

func (s *svg) text(x, y int, attributes, text string) {
	*s = fmt.Appendf(*s, `<text x="%d" y="%d" %s>%s</text>`+"\n", x, y, attributes,
		html.EscapeString(text))
}

func (s *svg) box(x, y, width, height int, color string) {
	*s = fmt.Appendf(*s, `<rect x="%d" y="%d" width="%d" height="%d" fill="%s"/>`+"\n",
		x, y, width, height, color)
}

// plot draws the CPU time per operation as an SVG bar chart. Each workload has its own scale.
func (b *run) plot() []byte {
	const note = `font-size="12" fill="#59636e"`
	styles := map[string]struct{ title, color string }{
		Nakama:   {"Nakama on PostgreSQL", "#aeb6bf"},
		Embedded: {"Throng, embedded store", "#0b62c4"},
		Postgres: {"Throng on PostgreSQL", "#e08a1e"},
	}
	rowHeight := len(b.servers)*barPitch + rowGap
	height := barsTop + len(b.rows)*rowHeight + 30
	out := svg(fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" `+
		`viewBox="0 0 %[1]d %[2]d" font-family="Helvetica, Arial, sans-serif" font-size="13" `+
		`fill="#1f2328">`+"\n", plotWidth, height))
	out.box(0, 0, plotWidth, height, "#fff") // keeps the text readable on a dark page
	out.text(margin, 32, `font-size="18" font-weight="bold"`,
		"CPU time per operation at full speed, including the database (shorter is better)")
	for i, s := range b.servers {
		x := margin + i*(plotWidth-2*margin)/len(styles)
		out.box(x, 55, 12, 12, styles[s.name].color)
		out.text(x+18, 66, `font-weight="bold"`, styles[s.name].title)
		if mean, paced, ok := b.mean(s.name, "-js"); ok && s.name != Nakama {
			out.text(x+18, 83, note, times(mean)+" (geometric mean, Lua)")
			out.text(x+18, 98, note, times(paced)+" at the fixed rate")
		}
	}
	for i, w := range b.rows {
		y, longest := barsTop+i*rowHeight, math.SmallestNonzeroFloat64
		out.text(barsLeft-10, y+(rowHeight-rowGap)/2+4, `text-anchor="end"`, w.title)
		for _, samples := range w.full {
			longest = max(longest, report.MedianOf(samples, cpuOf))
		}
		for j, s := range b.servers {
			cpu := report.MedianOf(w.full[s.name], cpuOf)
			length := int(math.Round(cpu / longest * barLength))
			label := report.Number(math.Round(cpu)) + " µs"
			if s.name != Nakama && w.full[Nakama] != nil {
				label += ", " + times(advantage(w.full, s.name))
			}
			out.box(barsLeft, y+j*barPitch, length, barPitch-1, styles[s.name].color)
			out.text(barsLeft+length+6, y+j*barPitch+10, `font-size="11"`, label)
		}
	}
	out.text(margin, height-14, note, fmt.Sprintf("Each row has its own scale. "+
		"Full speed favours batching; "+
		"one request per connection, %s accounts, %d cores, median of %d.",
		report.Number(float64(b.Accounts)), b.r.Env.Cores, b.Rounds))
	return append(out, "</svg>\n"...)
}

func times(advantage float64) string {
	if advantage < 1 {
		return fmt.Sprintf("%.1f× more", 1/advantage)
	}
	return fmt.Sprintf("%.1f× less", advantage)
}
