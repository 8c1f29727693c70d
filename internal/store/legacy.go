package store

// saysAsFile reads the detail of an audit entry that an earlier release has stored without AsFile.
func saysAsFile(detail string) bool { return detail == "as a file" }
