package spool

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
)

// mergeWidth is the number of sorted runs that are merged at once. Each holds a block in memory.
const mergeWidth = 128

// Sorter sorts pairs by key. It buffers them in memory until Spill writes them to the file as a
// sorted run.
type Sorter struct {
	file  *File
	data  []byte
	pairs []pair
	runs  []*List
}

// pair locates a buffered key and value in Sorter.data.
type pair struct {
	prefix          uint64 // the key's first eight bytes, which decide most comparisons
	key, value, end uint32
}

// NewSorter returns an empty sorter.
func (f *File) NewSorter() *Sorter { return &Sorter{file: f} }

// Add buffers a copy of a pair, and returns how many bytes of memory that takes. The caller must
// call Spill before the total reaches 4 GiB.
func (s *Sorter) Add(key, value []byte) int {
	const overhead = 24 // the size of a pair
	var prefix [8]byte
	copy(prefix[:], key)
	start := len(s.data)
	s.data = append(append(s.data, key...), value...)
	s.pairs = append(s.pairs, pair{binary.BigEndian.Uint64(prefix[:]),
		uint32(start), uint32(start + len(key)), uint32(len(s.data))})
	return len(key) + len(value) + overhead
}

// Spill moves the buffered pairs to the file.
func (s *Sorter) Spill() error {
	if len(s.pairs) == 0 {
		return nil
	}
	slices.SortFunc(s.pairs, func(a, b pair) int {
		if a.prefix != b.prefix {
			return cmp.Compare(a.prefix, b.prefix)
		}
		return bytes.Compare(s.data[a.key:a.value], s.data[b.key:b.value])
	})
	run := s.file.NewList()
	for _, p := range s.pairs {
		run.Add(s.data[p.key:p.value], s.data[p.value:p.end])
	}
	s.data, s.pairs, s.runs = nil, nil, append(s.runs, run)
	return run.Flush()
}

// Each calls f for all pairs in key order, and stops at the first error. f may keep its arguments.
func (s *Sorter) Each(f func(key, value []byte) error) error {
	if err := s.Spill(); err != nil {
		return err
	}
	for len(s.runs) > mergeWidth {
		run := s.file.NewList()
		err := merge(s.runs[:mergeWidth], func(key, value []byte) error {
			run.Add(key, value)
			return nil
		})
		if err = cmp.Or(err, run.Flush()); err != nil {
			return err
		}
		s.runs = append(s.runs[mergeWidth:], run)
	}
	return merge(s.runs, f)
}

func merge(runs []*List, f func(key, value []byte) error) error {
	var readers []*Reader // in descending order of their current keys
	advance := func(r *Reader) error {
		if r.Next() {
			i, _ := slices.BinarySearchFunc(readers, r,
				func(a, b *Reader) int { return bytes.Compare(b.Key, a.Key) })
			readers = slices.Insert(readers, i, r)
		}
		return r.Err
	}
	for _, run := range runs {
		if err := advance(run.Reader()); err != nil {
			return err
		}
	}
	for len(readers) > 0 {
		r := readers[len(readers)-1]
		readers = readers[:len(readers)-1]
		if err := cmp.Or(f(r.Key, r.Value), advance(r)); err != nil {
			return err
		}
	}
	return nil
}
