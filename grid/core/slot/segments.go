package slot

import "github.com/thronggrid/throng/grid/core/segment"

// sealedState is a feature's state whose finished parts move to segments.
type sealedState interface {
	NextSeal(now int64) segment.Job
	Segments(all []segment.File) []segment.File
}

// sealedStates lists the features whose states implement sealedState, as indexes in features.All.
var sealedStates = placesOf[sealedState]()

// NextSeal returns a job that moves some finished data to segments, or nil. The time is in Unix
// seconds. It needs the same exclusive access as Apply.
func (s states) NextSeal(now int64) segment.Job {
	for _, i := range sealedStates {
		if s == nil || s[i] == nil {
			continue
		}
		if job := s[i].(sealedState).NextSeal(now); job != nil {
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
