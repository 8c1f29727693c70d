package channels

// Question is something that a new recipient of a channel must say.
type Question struct {
	Name    string // QuestionURL, or the name of a setting
	Meaning string
}

// QuestionURL is the name of the question for the url.
const QuestionURL = "url"

// Questions returns what an included channel can't do without.
func Questions(channel string) (all []Question) {
	v := services()[channel]
	if v.url == "" {
		all = append(all, Question{QuestionURL, "such as " + v.example})
	}
	for _, k := range v.keys {
		if k.required {
			all = append(all, Question{k.name, k.meaning})
		}
	}
	return all
}
