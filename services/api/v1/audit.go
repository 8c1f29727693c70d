package v1

func (s *Server) auditRoutes() []route { return nil }
