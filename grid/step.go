package grid

import (
	"context"
	"encoding/binary"
)

// A step is server code whose writes apply once, such as a job. It stores each write in a history
// before sending it, and resends the write until it has an answer. See package job.

// StepIDsLevel is the feature level from which the request ids of steps have the life OfStep.
const StepIDsLevel = 8

// StepState is a State that stores the histories of steps.
type StepState interface {
	// Steps returns the RequestID.Client of each step that has a history and may run again. Stores
	// forget the request ids of all other steps. It is read-only.
	Steps() []ID
}

// recordStepPrefix starts the id of a step whose history is in the record tables. The ids of other
// steps can thus be dropped while the database is unavailable.
const recordStepPrefix = "\xff\xff\xff\xff"

// RecordStep turns a random id into the id of a step that Feature.Steps lists.
func RecordStep(random ID) ID {
	copy(random[:], recordStepPrefix)
	return random
}

// IsRecordStep reports whether a RequestID.Client comes from RecordStep.
func IsRecordStep(client ID) bool { return client == RecordStep(client) }

// stepBytes is the part of a RequestID.Client that identifies the step. Part changes the rest.
const stepBytes = 12

// StepOf returns the key that the client ids of a step and of all its parts have in common.
func StepOf(client ID) ID {
	clear(client[stepBytes:])
	return client
}

// Part returns the request id of one of the writes with which a function serves the request. Each
// write needs its own n, which must be the same in every attempt. The zero id has only zero parts.
func (id RequestID) Part(n uint32) RequestID {
	if id.Seq != 0 {
		tail := id.Client[stepBytes:]
		binary.BigEndian.PutUint32(tail, binary.BigEndian.Uint32(tail)^(n+1))
	}
	return id
}

type stepRequestKey struct{}

// StepRequest returns the id of the request that an Op.Serve function is serving, if a step has
// sent it. Otherwise it returns the zero id. The step may send the request again after any time,
// so a function that is not idempotent must give each of its writes a Part of the id.
func StepRequest(ctx context.Context) RequestID {
	id, _ := ctx.Value(stepRequestKey{}).(RequestID)
	return id
}

// WithStepRequest sets the result of StepRequest. Any id that is not OfStep clears it.
func WithStepRequest(ctx context.Context, id RequestID) context.Context {
	if id.Life != OfStep {
		id = RequestID{}
	}
	if id == StepRequest(ctx) { // the usual case, which must not allocate
		return ctx
	}
	return context.WithValue(ctx, stepRequestKey{}, id)
}
