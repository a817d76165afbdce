package cron

import (
	"regexp"
	"strconv"
	"strings"
)

var padded, overPadded = regexp.MustCompile(`\b0+(\d)`), regexp.MustCompile(`\b0+(\d\d)`)

// ForNakama spells a stored schedule so that Nakama finds the same times. It returns false if a
// date must match both the day and the weekday (see Normalize), which Nakama cannot express.
func ForNakama(text string) (_ string, ok bool) {
	parts := strings.Fields(text)
	if len(parts) < 5 {
		return strings.ToLower(strings.TrimSpace(text)), true
	}
	all := []field{secondField, minuteField, hourField, dayField, monthField, weekdayField,
		yearField}
	if len(parts) < len(all) {
		all = all[1:]
	}
	for i, part := range parts {
		var items []string
		for item := range strings.SplitSeq(part, ",") {
			items = append(items, all[i].forNakama(item)...)
		}
		parts[i] = strings.Join(items, ",")
	}
	return strings.Join(parts, " "), Normalize(text) == text
}

// forNakama returns the items that replace one item. Nakama does not start if a step exceeds its
// field. It reads the weekday 7 as 0 even at the end of a range, and 01 as 0 in a field with names.
func (f *field) forNakama(item string) (items []string) {
	if item = overPadded.ReplaceAllString(item, "$1"); f.names != "" {
		item = padded.ReplaceAllString(item, "$1")
	}
	_, step, _ := strings.Cut(item, "/")
	var values bitset
	if digits(step) <= min(f.high, 59) && (*f != weekdayField || !strings.Contains(item, "7")) ||
		!f.addRange(item, &values) {
		return []string{item}
	}
	for v := f.low; v <= f.high; v++ {
		if values.has(v - f.low) {
			items = append(items, strconv.Itoa(v))
		}
	}
	return items
}
