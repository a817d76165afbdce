package playing

import (
	"encoding/binary"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/perf/floor"
)

// An input holds the sender's number in 4 bytes, the moment when it was due in 8, and padding.
const inputBytes = floor.InputBytes

var errWrongData = errors.New("match data was damaged, repeated or out of order")

// newInput returns a player's input that is due at the given moment.
func newInput(sender uint32, due moment) (input [inputBytes]byte) {
	binary.BigEndian.PutUint32(input[:], sender)
	binary.BigEndian.PutUint64(input[4:], uint64(due))
	return input
}

// avatar is what the shared state of field.lua shows of a player's inputs.
type avatar struct {
	Inputs float64 // how many the match has handled
	Due    float64 // the moment of the latest
}

// inbox checks and records the deliveries of one session, which plays one match. Only one goroutine
// at a time may pass data to it.
type inbox struct {
	samples  *population.Recorder
	owner    *member
	received atomic.Int64 // inputs of other players

	latest map[uint32]moment // of each sender's inputs
	shown  map[string]avatar // the latest shared state, by user ID
}

func newInbox(samples *population.Recorder, owner *member) *inbox {
	return &inbox{samples: samples, owner: owner,
		latest: map[uint32]moment{}, shown: map[string]avatar{}}
}

func (in *inbox) deliver(due moment) {
	in.samples.End(in.owner.mode, due, nil)
	in.received.Add(1)
}

// receive records the inputs in a message.
func (in *inbox) receive(inputs []byte) {
	if len(inputs)%inputBytes != 0 {
		in.samples.AddError(errWrongData)
		return
	}
	for input := range slices.Chunk(inputs, inputBytes) {
		sender := binary.BigEndian.Uint32(input)
		due := moment(binary.BigEndian.Uint64(input[4:]))
		switch {
		case sender == in.owner.number: // the match handler broadcasts to all players
		case due <= in.latest[sender] || due > in.samples.Now():
			in.samples.AddError(errWrongData)
		default:
			in.latest[sender] = due
			in.deliver(due)
		}
	}
}

// see records the inputs that a shared state shows for the first time. One state can show several
// inputs of a player, which were due sendEvery apart. A lost input is missing from their number.
func (in *inbox) see(avatars map[string]avatar) {
	for user, now := range avatars {
		before := in.shown[user]
		if user == in.owner.id || now == before {
			continue
		}
		added := int(now.Inputs - before.Inputs)
		latest := moment(now.Due)
		earliest := latest - moment(added-1)*sendEvery
		in.shown[user] = now
		if added <= 0 || earliest <= moment(before.Due) || latest > in.samples.Now() {
			in.samples.AddError(errWrongData)
			continue
		}
		for due := earliest; due <= latest; due += sendEvery {
			in.deliver(due)
		}
	}
}
