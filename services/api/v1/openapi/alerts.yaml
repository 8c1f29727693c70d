paths:
  /alerts:
    post:
      operationId: raiseAlert
      summary: Raise an alert, which notifies people as an outage does.
      description: The same host, title and recipients of one person are one alert while it is open.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AlertRequest"}
            example: {host: db1, title: The shop takes no orders, to: [rota/ops]}
      responses:
        "200":
          description: The alert was open already.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RaisedAlert"}
        "201":
          description: The alert.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RaisedAlert"}
        default: {$ref: "#/components/responses/Error"}
  /resolve:
    post:
      operationId: resolveAlerts
      summary: Close alerts of other tools and of people.
      description: The reply is 404 if no open alert matches. The outage of a check can't be closed.
      x-role: operator
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/ResolveRequest"}
            example: {pattern: db1, because: orders arrive again}
      responses:
        "200":
          description: The alerts that were closed.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/ResolveResult"}
        default: {$ref: "#/components/responses/Error"}
schemas:
  AlertRequest:
    type: object
    required: [host, title]
    additionalProperties: false
    properties:
      host: {type: string, description: It needs no check.}
      title: {type: string, maxLength: 256}
      description: {type: string, maxLength: 2048}
      to: {type: array, description: "Rotas, people or files in alert.d. Without it, as alert.d says for the host.", items: {type: string}}
  RaisedAlert:
    type: object
    required: [host, test, title, recipients, at_once, again, waits]
    properties:
      host: {type: string}
      test: {type: string}
      title: {type: string}
      recipients: {type: array, items: {type: string}}
      at_once: {type: array, description: The addresses and channels that are notified without a delay., items: {type: string}}
      silenced_until: {type: string, format: date-time, description: A silence or maintenance suppresses its notifications until then.}
      again: {type: boolean, description: "It was open already, so nobody is notified again."}
      waits: {type: boolean, description: "It is stored, but its outage hasn't begun yet, for lack of a majority or because of a limit."}
  ResolveRequest:
    type: object
    required: [pattern]
    additionalProperties: false
    properties:
      pattern: {type: string, description: "HOST, HOST/TEST or @GROUP, perhaps with the wildcards * and ?."}
      because: {type: string, maxLength: 300}
  ResolveResult:
    type: object
    required: [closed]
    properties:
      closed:
        type: array
        items:
          type: object
          required: [host, test, title, reported_by, manual]
          properties:
            host: {type: string}
            test: {type: string}
            title: {type: string}
            reported_by: {type: string}
            manual: {type: boolean, description: A person has raised it. Otherwise it opens again if its sender repeats it.}
