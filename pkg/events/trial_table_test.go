package events

import "testing"

func TestRowSaysThatATestCameTooSoon(t *testing.T) {
	table := NewTrialTable([]string{"slack/ops"}, []string{"fra"})
	table.Add(TrialResult{Node: "fra", Recipient: "slack/ops", Failure: "nonsense", TooSoon: true})
	if rows := table.Rows(); len(rows) != 1 || !rows[0].TooSoon {
		t.Errorf("got %+v", rows)
	}
}
