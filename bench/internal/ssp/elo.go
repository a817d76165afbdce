package ssp

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

func (p *parser) elo(rest []byte) {
	for part := range bytes.SplitSeq(rest, []byte(" ")) {
		if part = bytes.Trim(part, "\t"); len(part) > 0 {
			p.group(part)
		}
	}
}

func (p *parser) group(part []byte) {
	head, tail, found := bytes.Cut(part, []byte(":"))
	year := number(head)
	if !found || year == 0 {
		p.refuse(p.line, utf8(part), "is not a year, a colon and ratings")
		return
	}
	// p.file.Last, the date of the latest rating list, was already read from the file's header.
	room := len(lists(year, p.file.Last))
	if room == 0 {
		p.refuse(p.line, utf8(part),
			fmt.Sprintf("FIDE published no list in %d up to %v", year, p.file.Last))
		return
	}
	if n := bytes.Count(tail, []byte(",")) + 1; n > room {
		p.refuse(p.line, utf8(part),
			fmt.Sprintf("has %d values, and %d had %d lists", n, year, room))
		return
	}
	g := group{year: year, line: p.line, from: len(p.values)}
	for value := range bytes.SplitSeq(tail, []byte(",")) {
		p.values = append(p.values, p.rating(value))
	}
	g.to = len(p.values)
	g.again = slices.ContainsFunc(p.groups, func(o group) bool { return o.year == year })
	p.groups = append(p.groups, g)
}

// rating parses a rating. It returns 0 for "?" (no rating) or a malformed value.
func (p *parser) rating(value []byte) int {
	n := number(value)
	switch {
	case n >= 1000:
		return n
	case len(value) == 1 && value[0] == '?':
		p.file.Gaps++
	default:
		p.refuse(p.line, utf8(value), "is not a rating: four digits, from 1000 up")
	}
	return 0
}

// number parses b as a four-digit number. It returns 0 for any other input.
func number(b []byte) int {
	if len(b) != 4 {
		return 0
	}
	n := 0
	for _, c := range b {
		if c < '0' || c > '9' {
			return 0
		}
		n = 10*n + int(c-'0')
	}
	return n
}

// flush adds the ratings of the player just parsed to the rating lists.
func (p *parser) flush() {
	for _, g := range p.groups {
		if g.again {
			p.settle(g.year)
		}
	}
	player := len(p.file.Players) - 1
	for _, g := range p.groups {
		for i, rating := range p.values[g.from:g.to] {
			if rating != 0 {
				p.column(List{g.year, months(g.year)[i]}).add(player, rating)
				p.file.Ratings++
			}
		}
	}
	p.groups, p.values = p.groups[:0], p.values[:0]
}

// settle handles a player with several groups of ratings for the same year. If the groups are
// equal, it keeps the first. Otherwise it rejects them all.
func (p *parser) settle(year int) {
	var of []*group
	equal := true
	for i := range p.groups {
		if g := &p.groups[i]; g.year == year {
			of = append(of, g)
			equal = equal && slices.Equal(p.values[g.from:g.to], p.values[of[0].from:of[0].to])
		}
	}
	for i, g := range of {
		switch {
		case g.from == g.to: // an earlier call already rejected these ratings
		case equal && i > 0:
			p.drop(g, fmt.Sprintf("repeats %d of line %d", year, of[0].line))
		case !equal:
			p.drop(g, fmt.Sprintf("is one of %d different groups for %d, the first in line %d",
				len(of), year, of[0].line))
		}
	}
}

// drop rejects a year's ratings after they were parsed. It rebuilds their text to list them in
// File.Refused.
func (p *parser) drop(g *group, why string) {
	var text strings.Builder
	text.WriteString(strconv.Itoa(g.year) + ":")
	for i, v := range p.values[g.from:g.to] {
		if i > 0 {
			text.WriteString(",")
		}
		if v == 0 {
			text.WriteString("?")
		} else {
			text.WriteString(strconv.Itoa(v))
		}
	}
	p.refuse(g.line, text.String(), why)
	g.to = g.from
}

func (p *parser) column(l List) *column {
	i := (l.Year-YearFirst)*12 + int(l.Month) - 1
	for i >= len(p.columns) {
		p.columns = append(p.columns, nil)
	}
	if p.columns[i] == nil {
		p.columns[i] = &column{list: l}
	}
	return p.columns[i]
}
