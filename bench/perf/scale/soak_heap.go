package scale

import (
	"bytes"
	"compress/gzip"
	"io"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// The parts of the heap that may grow in a soak. All other parts are named after a Go package.
const (
	accountsPart = "accounts"
	cachesPart   = "storage caches"
)

// partOf classifies an allocation as accounts, storage caches or the Go package that made it. The
// stack holds function names, innermost first.
func partOf(stack []string) string {
	for _, function := range stack {
		name, own := strings.CutPrefix(function, "github.com/thronggrid/throng/")
		switch {
		case strings.HasPrefix(function, "github.com/cockroachdb/pebble/"),
			strings.HasPrefix(name, "durable/record.(*rowCache)."):
			return cachesPart
		case strings.HasPrefix(name, "grid/account.(*table)."),
			strings.HasPrefix(name, "grid/account.(*nameIndex)."):
			return accountsPart
		case strings.HasPrefix(name, "grid/core/packed."): // a page counts for the table's owner
		case own && !strings.HasPrefix(name, "grid/pack.") && !strings.HasPrefix(name, "grid."):
			name, _, _ = strings.Cut(name, ".")
			return name
		}
	}
	return "Go runtime and libraries"
}

// Field numbers in pprof's profile.proto.
const (
	profileSample, profileLocation, profileFunction, profileString = 2, 4, 5, 6

	sampleLocation, sampleValue = 1, 2
	locationID, locationLine    = 1, 4
	lineFunction                = 1
	functionID, functionName    = 1, 2
)

// heapParts returns the live bytes in a heap profile, by part of the heap.
func heapParts(gzipped []byte) (map[string]float64, error) {
	in, err := gzip.NewReader(bytes.NewReader(gzipped))
	if err != nil {
		return nil, err
	}
	raw, err := io.ReadAll(in)
	if err != nil {
		return nil, err
	}
	profile := protoMessage(raw)
	texts, names := profile.fields(profileString), map[uint64]string{}
	for _, f := range profile.fields(profileFunction) {
		if i := f.last(functionName); i < uint64(len(texts)) {
			names[f.last(functionID)] = string(texts[i])
		}
	}
	functions := map[uint64][]string{} // by location ID; inlining gives a location several
	for _, l := range profile.fields(profileLocation) {
		id := l.last(locationID)
		for _, line := range l.fields(locationLine) {
			functions[id] = append(functions[id], names[line.last(lineFunction)])
		}
	}
	parts := map[string]float64{}
	for _, s := range profile.fields(profileSample) {
		var stack []string
		for _, location := range s.numbers(sampleLocation) {
			stack = append(stack, functions[location]...)
		}
		parts[partOf(stack)] += float64(s.last(sampleValue)) // the last value is inuse_space
	}
	return parts, nil
}

// protoMessage is an encoded protobuf message. Its methods stop at the first malformed field.
type protoMessage []byte

// fields returns the encoded values of a field, without any length prefixes.
func (m protoMessage) fields(want protowire.Number) (all []protoMessage) {
	for {
		number, kind, size := protowire.ConsumeField(m)
		if size < 0 {
			return all
		}
		if number == want {
			value := m[protowire.SizeTag(number):size]
			if kind == protowire.BytesType {
				value, _ = protowire.ConsumeBytes(value)
			}
			all = append(all, value)
		}
		m = m[size:]
	}
}

// numbers returns the values of an integer field, which may be packed.
func (m protoMessage) numbers(field protowire.Number) (all []uint64) {
	for _, b := range m.fields(field) {
		for n, size := protowire.ConsumeVarint(b); size > 0; n, size = protowire.ConsumeVarint(b) {
			all, b = append(all, n), b[size:]
		}
	}
	return all
}

// last returns the last value of an integer field, or 0.
func (m protoMessage) last(field protowire.Number) uint64 {
	if all := m.numbers(field); len(all) > 0 {
		return all[len(all)-1]
	}
	return 0
}
