package slot

import "github.com/thronggrid/throng/grid/core/segment"

// Admit decides whether a job may write a segment that is due. It receives a name that is unique in
// the shard, and the approximate sizes of the new segment and of the one that it replaces, if any.
type Admit = func(name string, writes, replaces int64) bool

// sealedState is a feature's state whose finished parts move to segments.
type sealedState interface {
	NextSeal(now int64, admit Admit) segment.Job
	Segments(all []segment.File) []segment.File
}

// sealedStates lists the features whose states implement sealedState, as indexes in features.All.
var sealedStates = placesOf[sealedState]()

// NextSeal returns a job that moves some finished data to segments, or nil. The time is in Unix
// seconds. It needs the same exclusive access as Apply.
func (s states) NextSeal(now int64, admit Admit) segment.Job {
	for _, i := range sealedStates {
		if s == nil || s[i] == nil {
			continue
		}
		if job := s[i].(sealedState).NextSeal(now, admit); job != nil {
			return job
		}
	}
	return nil
}

// Segments appends the segments on disk that the slot uses.
func (s states) Segments(all []segment.File) []segment.File {
	for _, i := range sealedStates {
		if s != nil && s[i] != nil {
			all = s[i].(sealedState).Segments(all)
		}
	}
	return all
}
