package conns

// PushTranslated sends a push that Translate has already converted to k's protocol, or drops it if
// the client is too far behind.
func (k *Conn) PushTranslated(message []byte) {
	if len(message) == 0 || !k.mayPush(0) {
		return
	}
	k.loop.Counts.Pushes.Add(1)
	k.loop.traffic.framesOut++
	k.begin()
	if k.out.frames = append(k.out.frames, message...); len(k.out.frames) >= flushBytes {
		k.Flush()
	}
}
