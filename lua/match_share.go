package lua

import (
	"context"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/share"
	binding "github.com/thronggrid/throng/lua/nk"
)

const matchShare = "match_share"

var _ authoritative.RateSharer = (*matchHandler)(nil)

// prepareShare checks the module's fields for sharing, and builds the callback's second argument.
func (h *matchHandler) prepareShare() (err error) {
	const field = "share_decimals"
	if f := h.functions.RawGetString(matchShare); f == glua.LNil {
		return nil
	} else if f.Type() != glua.LTFunction {
		return h.wrong("%s is not a function", matchShare)
	}
	h.decimals, err = script.ShareDecimals(field, binding.Wrap(h.functions.RawGetString(field)))
	if err != nil {
		return h.wrong("%v", err)
	}
	const rate = "share_rate"
	h.shareRate, err = script.ShareRate(rate, binding.Wrap(h.functions.RawGetString(rate)))
	if err != nil {
		return h.wrong("%v", err)
	}
	h.sharing.Write = writeValue
	h.share = h.tableOf(h.sharing.Functions())
	return nil
}

func (h *matchHandler) Shares() (int, bool) { return h.decimals, h.share != nil }

func (h *matchHandler) ShareRate() int { return h.shareRate }

func (h *matchHandler) Share(p *share.Parts) error {
	p.Limit(h.limits.Bytes, h.Spend)
	h.sharing.Parts = p
	_, err := h.Run(context.Background(), h.limits, h.functions.RawGetString(matchShare), 0,
		h.kept, h.share)
	if h.sharing.Parts = nil; err != nil {
		return h.failed(matchShare, err)
	}
	return nil
}
