package ringhold

import "testing"

func TestTheOutcomeIsSaidOnce(t *testing.T) {
	for _, c := range []struct {
		kind          Kind
		message, text string
	}{
		{ErrRefused, "no key", "no key (nothing was changed)"},
		{ErrRefused, "no key; nothing was changed", "no key; nothing was changed"},
		{ErrUnavailable, "busy", "busy (nothing was changed; try again later)"},
		{ErrUnavailable, "busy. Nothing was done", "busy. Nothing was done (try again later)"},
		{ErrUnavailable, "busy; not applied, try again", "busy; not applied, try again"},
		{ErrIndeterminate, "it may be applied", "it may be applied (read before you repeat it)"},
		{ErrIndeterminate, "full; nothing was changed", "full; that attempt had no effect (the change may have been made; read before you repeat it)"},
	} {
		err := &Error{Kind: c.kind, Reason: "WHY", Message: c.message}
		if got, want := err.Error(), "ringhold: WHY: "+c.text; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
