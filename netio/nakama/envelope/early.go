package envelope

import (
	"slices"

	"github.com/thronggrid/throng/grid/party"
)

// A game learns the id of a match, party or channel from the reply to its join request, and often
// installs its handlers only then. Broadcasts that arrive before that reply are therefore buffered
// and sent after it.

// earlyBytesMax limits the size of the broadcasts that a socket buffers while a join is unanswered.
// If the limit is exceeded, they are sent without waiting for the reply.
const earlyBytesMax = 32 << 10

// joiner is a message that joins one stream.
type joiner interface{ streamKey() string }

func (e *entry) streamKey() string      { return e.key }
func (m *partyEnter) streamKey() string { return party.Key(m.id) }

// pendingJoin is an unanswered join with the broadcasts that wait for its reply.
type pendingJoin struct {
	request uint32
	key     string
	early   []byte
}

// HoldEarly buffers a stream's broadcasts while the client's request to join the stream is
// unanswered. It returns the messages to send now. It implements conns.Translator.
func (s *Socket) HoldEarly(key string, messages []byte) []byte {
	i := slices.IndexFunc(s.joins, func(j pendingJoin) bool { return j.key == key })
	if i < 0 {
		return messages
	}
	s.joins[i].early = append(s.joins[i].early, messages...)
	size := 0
	for _, j := range s.joins {
		size += len(j.early)
	}
	if size <= earlyBytesMax {
		return nil
	}
	messages = s.joins[i].early
	s.joins = slices.Delete(s.joins, i, i+1)
	return messages
}

// AppendReleased appends the broadcasts that were buffered for joins that have now been answered.
// It implements conns.Translator.
func (s *Socket) AppendReleased(messages []byte) []byte {
	s.joins = slices.DeleteFunc(s.joins, func(j pendingJoin) bool {
		answered := s.waiting[j.request] == nil
		if answered {
			messages = append(messages, j.early...)
		}
		return answered
	})
	if len(s.joins) == 0 {
		s.joins = nil
	}
	return messages
}
