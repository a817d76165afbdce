// Package heap limits the memory of a script engine that keeps its values on Go's heap. Go counts
// allocations only per process, so the package follows the engine's pointers by reflection.
package heap

import (
	"reflect"
	"sync"
	"unsafe"
)

const (
	// A string of at least longTextBytes is counted only once, however often it is referenced.
	longTextBytes = 64
	// pauseValues is how many values a scan visits between two calls of its pause function.
	pauseValues = 2000
	// A Go map has a header, and room for at least mapSlotsMin entries once it is used.
	mapBytes, mapSlotsMin = 48, 8
)

// Size estimates the bytes that are reachable from root. It stops early once the total exceeds the
// argument most. It skips closures, and struct types for which follow returns false.
//
// If a struct has a sync.Mutex, Size holds it while reading the struct. No other data may change
// during the scan. The pause callback is called regularly, and may block or panic.
func Size(root any, most int, follow func(reflect.Type) bool, pause func()) int {
	s := scan{most: most, follow: follow, pause: pause,
		seen: map[uintptr]int{}, layouts: map[reflect.Type]layout{}}
	s.add(reflect.ValueOf(root))
	for len(s.todo) > 0 && s.bytes <= most {
		v := s.todo[len(s.todo)-1]
		s.todo = s.todo[:len(s.todo)-1]
		s.add(v)
	}
	return s.bytes
}

type scan struct {
	bytes, most   int
	values, locks int // values visited since the last pause, and mutexes held
	follow        func(reflect.Type) bool
	pause         func()
	seen          map[uintptr]int // the bytes already counted at each address
	layouts       map[reflect.Type]layout
	todo          []reflect.Value
}

// layout holds the indexes of a struct's mutexes, and of its fields that can refer to memory.
type layout struct{ mutexes, fields []int }

// count counts a block of memory, and reports whether any of it was new.
func (s *scan) count(at unsafe.Pointer, bytes int) bool {
	before := s.seen[uintptr(at)]
	if bytes > before {
		s.seen[uintptr(at)] = bytes
		s.bytes += bytes - before
	}
	return bytes > before
}

// add counts the memory that v refers to. It queues the targets of pointers, so that a long chain
// does not cause deep recursion.
func (s *scan) add(v reflect.Value) {
	if s.values++; s.values > pauseValues && s.locks == 0 {
		s.values = 0
		s.pause()
	}
	switch v.Kind() {
	case reflect.Interface:
		s.add(v.Elem())
	case reflect.String:
		if v.Len() < longTextBytes {
			s.bytes += v.Len()
		} else {
			s.count(v.UnsafePointer(), v.Len())
		}
	case reflect.Pointer:
		if !v.IsNil() && s.count(v.UnsafePointer(), int(v.Type().Elem().Size())) {
			s.todo = append(s.todo, v.Elem())
		}
	case reflect.Slice:
		t := v.Type().Elem()
		if v.Cap() > 0 && s.count(v.UnsafePointer(), v.Cap()*int(t.Size())) && refers(t) {
			for i := 0; i < v.Len() && s.bytes <= s.most; i++ {
				s.add(v.Index(i))
			}
		}
	case reflect.Map:
		s.addMap(v)
	case reflect.Struct:
		s.addStruct(v)
	}
}

func (s *scan) addMap(v reflect.Value) {
	if v.IsNil() || !s.count(v.UnsafePointer(), mapBytes) || v.Len() == 0 {
		return
	}
	s.bytes += max(mapSlotsMin, v.Len()*3/2) * int(v.Type().Key().Size()+v.Type().Elem().Size())
	for entry := v.MapRange(); entry.Next() && s.bytes <= s.most; {
		s.add(entry.Key())
		s.add(entry.Value())
	}
}

func (s *scan) addStruct(v reflect.Value) {
	l := s.layoutOf(v.Type())
	for _, i := range l.mutexes {
		mu := (*sync.Mutex)(v.Field(i).Addr().UnsafePointer())
		mu.Lock()
		defer mu.Unlock()
	}
	s.locks += len(l.mutexes)
	for _, i := range l.fields {
		s.add(v.Field(i))
	}
	s.locks -= len(l.mutexes)
}

func (s *scan) layoutOf(t reflect.Type) layout {
	l, known := s.layouts[t]
	if known {
		return l
	}
	for i := 0; i < t.NumField() && s.follow(t); i++ {
		if field := t.Field(i).Type; field == reflect.TypeFor[sync.Mutex]() {
			l.mutexes = append(l.mutexes, i)
		} else if refers(field) {
			l.fields = append(l.fields, i)
		}
	}
	s.layouts[t] = l
	return l
}

// refers reports whether values of type t can refer to other memory. Booleans and numbers cannot.
func refers(t reflect.Type) bool { return t.Kind() > reflect.Complex128 }
