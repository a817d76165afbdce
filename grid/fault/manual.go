package fault

import "strings"

// Manual is the address of the manual on the main branch. Messages use package manual instead.
const Manual = "https://github.com/thronggrid/throng/blob/main/docs/"

// Linked returns e with the full address of the protocol's page, if a decoding error names it.
// The original texts cannot change, because replicas of different releases may store them.
func (e Error) Linked() Error {
	if e.Code == InvalidArgument && !e.Thrown {
		e.Message = strings.Replace(e.Message, " docs/protocol.md", " "+Manual+"protocol.md", 1)
	}
	return e
}
