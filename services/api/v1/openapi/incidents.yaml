paths:
  /incidents:
    get:
      operationId: listIncidents
      summary: The open incidents of all status pages, the newest first.
      x-role: viewer
      parameters:
        - {name: all, in: query, description: Also the resolved ones of the last 90 days., schema: {type: boolean}}
        - {$ref: "#/components/parameters/Limit"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: One page of incidents.
          content:
            application/json:
              schema:
                type: object
                required: [items, total]
                properties:
                  items: {type: array, items: {$ref: "#/components/schemas/Incident"}}
                  total: {type: integer}
                  next: {type: string}
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: openIncident
      summary: Open an incident. A person who is limited to some hosts may not write to customers.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [page, title]
              properties:
                page: {type: string, description: The page's folder in status.d.}
                title: {type: string, maxLength: 150}
                status: {type: string, enum: [investigating, identified, monitoring], default: investigating}
                text: {type: string, maxLength: 4000, default: We are looking into it.}
                components: {type: array, items: {type: string}}
                impact: {$ref: "#/components/schemas/IncidentImpact"}
            example: {page: shop, title: Card payments fail}
      responses:
        "201":
          description: The incident.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Incident"}
        default: {$ref: "#/components/responses/Error"}
  /incidents/{id}:
    get:
      operationId: getIncident
      summary: One incident.
      x-role: viewer
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, example: 7k2m4x}
      responses:
        "200":
          description: The incident.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Incident"}
        default: {$ref: "#/components/responses/Error"}
  /incidents/{id}/updates:
    post:
      operationId: updateIncident
      summary: Add an update. The statuses resolved and withdrawn are refused with 409 while the incident's checks are down.
      description: >-
        The status withdrawn marks the incident as a mistake. It stays on the page, but no longer counts for the page's availability, and gets no
        further updates.
      x-role: operator
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, example: 7k2m4x}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                status: {type: string, enum: [investigating, identified, monitoring, resolved, withdrawn], description: Without it the status stays.}
                text: {type: string, maxLength: 4000, description: Only the statuses resolved and withdrawn may do without it.}
                title: {type: string, maxLength: 150, description: A new title.}
                components: {type: array, items: {type: string}}
                impact: {$ref: "#/components/schemas/IncidentImpact"}
            example: {status: identified, text: Our provider is working on it.}
      responses:
        "201":
          description: The incident with the update.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Incident"}
        default: {$ref: "#/components/responses/Error"}
  /incidents/{id}/updates/{update}:
    put:
      operationId: correctUpdate
      summary: Correct the text of a person's update. The page marks it, and recipients don't get it again.
      x-role: operator
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}, example: 7k2m4x}
        - {name: update, in: path, required: true, schema: {type: string}, example: 3hq9tb}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [text]
              properties:
                text: {type: string, maxLength: 4000}
              description: It may have the other fields of the update, as GET returns them. They can't be changed.
            example: {text: Our provider has found the cause.}
      responses:
        "200":
          description: The incident with the corrected update.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Incident"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  IncidentImpact:
    type: string
    enum: [operational, partial, major]
    description: The state of components. One that a person declares is partial by default, and never shows as better than the measured one.
  IncidentEnding:
    type: string
    enum: [closed, withdrawn]
    description: "The incident is over although nobody has seen a recovery; the status is resolved. closed: it has lost its checks. withdrawn: it was a mistake."
  Incident:
    type: object
    required: [id, page, title, status, automatic, down, began, components, updates]
    properties:
      id: {type: string}
      page: {type: string}
      title: {type: string}
      status:
        type: string
        enum: [investigating, identified, monitoring, resolved]
        description: After its checks are up, an automatic incident is monitoring for the page's `after`; at least 5 s, and longer if they flap.
      ending: {$ref: "#/components/schemas/IncidentEnding"}
      automatic: {type: boolean, description: An outage opened it.}
      down: {type: boolean, description: One of its outages isn't over.}
      began: {type: string, format: date-time}
      ended: {type: string, format: date-time}
      components:
        type: array
        items:
          type: object
          required: [name, state, worst]
          properties:
            name: {type: string, description: Its key in the page's file.}
            state: {$ref: "#/components/schemas/IncidentImpact"}
            worst: {$ref: "#/components/schemas/IncidentImpact"}
      updates:
        type: array
        description: The newest first.
        items:
          type: object
          required: [id, time, status, text]
          properties:
            id: {type: string}
            time: {type: string, format: date-time}
            status: {type: string, enum: [detected, investigating, identified, monitoring, resolved]}
            ending: {$ref: "#/components/schemas/IncidentEnding"}
            text: {type: string}
            by: {type: string, description: "Absent: it follows from the outages."}
            corrected: {type: string, format: date-time}
