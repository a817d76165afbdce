package chat

import "github.com/thronggrid/throng/grid"

// senders counts a slot's in-memory messages by sender. It lets a deletion or an export skip the
// slots that have none of the user's messages.
type senders map[grid.ID]int32

// add adds n to the message count of the user who sent the given encoded message.
func (s *senders) add(message []byte, n int32) {
	user := SenderOf(message)
	switch count := (*s)[user] + n; {
	case user == grid.ID{}: // the sender was deleted
	case count == 0:
		s.forget(user)
	case *s == nil:
		*s = senders{user: count}
	default:
		(*s)[user] = count
	}
}

// addTail adds n to the sender's count for each message in t.
func (s *senders) addTail(t *tail, n int32) {
	for _, message := range t.from(0) {
		s.add(message, n)
	}
}

// forget removes a user's count.
func (s *senders) forget(user grid.ID) {
	if delete(*s, user); len(*s) == 0 {
		*s = nil // a map does not release memory as it empties
	}
}
