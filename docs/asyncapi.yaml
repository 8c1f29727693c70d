# What other tools may use on dmonitor's bus. reference/events.md is the same for people.
asyncapi: 3.0.0
id: urn:org:dmonitor
info:
  title: dmonitor
  version: 1.5.0
  description: >-
    Several nodes run the same checks. People are notified of an outage only when two or more nodes report DOWN.
    All subjects that are not in this file are internal, and may change with any release.
    Fields and values of enums may be added: ignore what you don't know.
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
defaultContentType: application/json

servers:
  node:
    host: 127.0.0.1:4222
    protocol: nats
    description: >-
      The address of a node for NATS clients, DMONITOR_CLIENT_LISTEN. A client needs TLS, a reader's credentials, and the inbox prefix
      _INBOX_reader_<reader>. See operations/credentials.md.

channels:
  outages:
    address: dmonitor.outages.{event}.{test}.{host}
    title: Committed outage events
    description: >-
      The stream OUTAGES publishes an event here after it has stored it. This is plain NATS: a client that isn't
      connected misses the event, and can request it later on _dmonitor.read.<reader>.DIRECT.GET.OUTAGES.
    parameters:
      event:
        enum: [opened, closed, removed]
        description: What happened. New values may be added; ignore those that you don't know.
      test:
        description: The test's name, one token.
      host:
        description: The host's name. It is the rest of the subject, including dots.
    messages:
      outage:
        $ref: '#/components/messages/outage'
  storedOutages:
    address: _dmonitor.read.{reader}.DIRECT.GET.OUTAGES
    title: Requests for stored events
    description: A direct get of JetStream. The reply is an event with the header Nats-Sequence, or a status; 404 means that there is none.
    parameters: &readerParameters
      reader:
        description: The name in the reader's credentials.
    messages:
      directGet:
        $ref: '#/components/messages/directGet'
  outageLog:
    address: _dmonitor.read.{reader}.STREAM.INFO.OUTAGES
    title: Requests for the state of the log
    description: The reply is JetStream's information about the stream, with its first and last sequence.
    parameters: *readerParameters
    messages:
      streamInfo:
        $ref: '#/components/messages/streamInfo'

operations:
  tellOutage:
    action: send
    channel: {$ref: '#/channels/outages'}
    summary: The bus republishes the events that the stream OUTAGES has stored.
  answerStoredOutages:
    action: receive
    channel: {$ref: '#/channels/storedOutages'}
    summary: The node that the reader is connected to answers from the stream OUTAGES.
  answerOutageLog:
    action: receive
    channel: {$ref: '#/channels/outageLog'}
    summary: A node answers with the state of the stream OUTAGES.

components:
  messages:
    outage:
      title: Outage event
      summary: A check went down or recovered, with the votes of the nodes.
      headers: {$ref: '#/components/schemas/CloudEvent'}
      payload: {$ref: '#/components/schemas/Outage'}
    directGet:
      title: Request for stored events
      payload:
        type: object
        properties:
          seq: {type: integer, description: 'The sequence of an event; with next_by_subj, where the search begins.'}
          start_time: {type: string, format: date-time, description: In place of seq.}
          next_by_subj: {type: string, description: 'dmonitor.propose.> for the next event of any check.'}
          batch: {type: integer, description: How many events are wanted. A batch ends after 256 events or 64 KiB.}
    streamInfo:
      title: Request for the state of the log
      summary: It is empty.
  schemas:
    CloudEvent:
      type: object
      description: Headers of CloudEvents 1.0, in addition to those of the stream (Nats-Sequence and others).
      required: [ce-id, ce-type, ce-source, ce-specversion, ce-time, ce-subject, ce-datacontenttype, content-type]
      properties:
        ce-id: {type: string, description: 'The event''s id.'}
        ce-type:
          type: string
          enum:
            - org.dmonitor.outage.opened
            - org.dmonitor.outage.closed
            - org.dmonitor.outage.removed
            - org.dmonitor.trouble.began
            - org.dmonitor.trouble.grew
            - org.dmonitor.trouble.ended
        ce-source: {type: string, format: uri-reference, description: '"dmonitor/" and the arbiter''s name.'}
        ce-specversion: {type: string, const: '1.0'}
        ce-time: {type: string, format: date-time}
        ce-subject: {type: string, description: 'The check, "host/test"; for a trouble its kind and node.'}
        ce-datacontenttype: {type: string, const: application/json}
        content-type: {type: string, const: application/json, description: 'The same as ce-datacontenttype, for clients that look for this name.'}
    Status:
      type: string
      description: The result of one check run. ok and warning count as up, fail and timeout as down, unknown as no vote.
      enum: [ok, warning, fail, timeout, unknown]
    Vote:
      type: string
      description: How a result counts.
      enum: [up, down, none]
    Event:
      type: string
      description: >-
        What happened to an outage. closed: a node reports UP. removed: the check was removed from the configuration while it was down.
      enum: [opened, closed, removed]
    Version:
      type: integer
      description: The major version of the message. A new field doesn't change it.
      const: 1
    Host:
      type: string
      description: A host's name or address.
      maxLength: 253
      pattern: '^[A-Za-z0-9:_][A-Za-z0-9:_-]*(\.[A-Za-z0-9:_-]+)*$'
    Test:
      type: string
      description: A test's name; a plugin's follows the same rule.
      pattern: '^[a-z0-9][a-z0-9_-]{0,62}$'
    Node:
      type: string
      description: A node's name; a site's follows the same rule.
      pattern: '^[a-z0-9][a-z0-9-]{0,62}$'
    Id:
      type: string
      description: Printable ASCII without spaces.
      pattern: '^[!-~]{1,512}$'
    Millis:
      type: number
      description: Milliseconds, with a fraction to the microsecond.
    Outage:
      type: object
      required: [v, id, outage, event, host, test, time, opened, agree, able, votes, round, reason, by]
      properties:
        v: {$ref: '#/components/schemas/Version'}
        id: {$ref: '#/components/schemas/Id', description: Of this event.}
        outage: {$ref: '#/components/schemas/Id', description: 'Of the outage: the same in all its events.'}
        event: {$ref: '#/components/schemas/Event'}
        host: {$ref: '#/components/schemas/Host'}
        test: {$ref: '#/components/schemas/Test'}
        time: {type: string, format: date-time, description: 'When the arbiter decided it, by its clock.'}
        opened: {type: string, format: date-time, description: When the outage was opened.}
        agree: {type: integer, minimum: 1, maximum: 64, description: How many distinct sites had to agree.}
        able: {type: integer, minimum: 0, description: How many sites could run the check at that moment.}
        alone: {type: boolean, description: "One site has decided, because no remote prober voted."}
        votes:
          type: array
          maxItems: 256
          description: The votes of the round that decided, one per node, sorted by node. Empty in a removed event.
          items: {$ref: '#/components/schemas/NodeVote'}
        round: {type: string, description: Id of the result that started the round. Empty in a removed event.}
        reason: {type: string, maxLength: 1024, description: One sentence for people.}
        by: {type: string, maxLength: 256, description: The arbiter whose proposal was committed.}
        note: {type: string, maxLength: 8192, description: 'The check''s note.'}
        gap: {$ref: '#/components/schemas/Gap', description: 'Only in a closed event: the check may have recovered in this time.'}
        paused: {type: boolean, description: 'Only in a removed event: somebody has only paused the check.'}
        reported_by: {type: string, maxLength: 256, description: 'Only of an alert: the file in inbound.d, or the person.'}
        alert: {$ref: '#/components/schemas/Alert'}
        where: {$ref: '#/components/schemas/Where'}
        format: {type: integer, minimum: 0, description: 'Only for nodes: the oldest format among them when the outage was opened.'}
    Where:
      type: object
      description: Where the check breaks. Missing if the evidence allows no conclusion.
      required: [kind, text]
      properties:
        kind: {type: string, description: 'name, address, path, host, port, tls or application. Ignore a kind that you don''t know.'}
        text: {type: string, description: For people.}
        shared: {$ref: '#/components/schemas/Shared'}
        evidence: {type: array, items: {type: string}, description: 'For people: the facts from which it follows.'}
    Shared:
      type: object
      description: What several hosts that failed together have in common.
      required: [hosts]
      properties:
        hosts: {type: integer, description: Including this one.}
        address: {type: string, description: The address that they all have.}
        router: {type: string, description: The last router that answers for all of them.}
    Alert:
      type: object
      description: What another tool or a person has reported. No node runs such a check.
      required: [title]
      properties:
        title: {type: string, maxLength: 256}
        description: {type: string, maxLength: 2048}
        severity: {type: string, maxLength: 256, description: 'In the sender''s words, such as critical or P2.'}
        labels: {type: array, maxItems: 32, items: {$ref: '#/components/schemas/AlertLabel'}, description: Sorted by name.}
        links: {type: array, maxItems: 5, items: {$ref: '#/components/schemas/AlertLink'}}
        manual: {type: boolean, description: A person has reported it.}
        recipients: {type: array, maxItems: 256, items: {type: string}, description: Whom that person has named.}
        fields:
          type: array
          maxItems: 64
          items: {$ref: '#/components/schemas/AlertLabel'}
          description: 'What also counts as labels: priority, each responder and tag, and labels that a rule names and that labels lacks.'
        no_expiry: {type: boolean, description: 'Of an outage: it stays open until its sender resolves it or somebody closes it.'}
    AlertLabel:
      type: object
      required: [name, value]
      properties:
        name: {type: string, maxLength: 256}
        value: {type: string, maxLength: 256}
    AlertLink:
      type: object
      required: [text, url]
      properties:
        text: {type: string, maxLength: 256}
        url: {type: string, maxLength: 2048, description: Always http or https.}
    Gap:
      type: object
      description: A time in which no node ran the check, because dmonitor was not running on the node that decided this.
      required: [from, to]
      properties:
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
    NodeVote:
      type: object
      required: [node, site, vote, elapsed_ms]
      properties:
        node: {$ref: '#/components/schemas/Node'}
        site: {$ref: '#/components/schemas/Node'}
        vote: {$ref: '#/components/schemas/Vote'}
        status: {$ref: '#/components/schemas/Status', description: Missing if the node has not replied.}
        output: {type: string, maxLength: 4096, description: The plugin's output.}
        time: {type: string, format: date-time, description: 'When the result arrived, by the arbiter''s clock.'}
        elapsed_ms: {$ref: '#/components/schemas/Millis', description: How long the plugin ran.}
        result: {$ref: '#/components/schemas/Id', description: Id of the result.}
        address: {type: string, maxLength: 256, description: 'The IP address that the plugin reached, or those that it tried, separated by ", ".'}
        response_ms: {$ref: '#/components/schemas/Millis', description: 'How long the host took, by the plugin''s own measurement.'}
        probe: {$ref: '#/components/schemas/Probe'}
    Probe:
      type: object
      description: What an included plugin measured. Ignore a phase or a fault that you don't know.
      properties:
        name_ms: {$ref: '#/components/schemas/Millis', description: The lookup of the name.}
        connect_ms: {$ref: '#/components/schemas/Millis', description: 'Until the host accepted the connection; with UDP and ICMP, until its packet.'}
        tls_ms: {$ref: '#/components/schemas/Millis', description: The TLS handshake.}
        answer_ms: {$ref: '#/components/schemas/Millis', description: The wait for everything else.}
        address: {type: string, description: 'The IP address that answered; if none did, the first of those that got furthest.'}
        port: {type: integer, minimum: 1, maximum: 65535}
        transport: {type: string, maxLength: 32, description: 'udp or icmp. Missing for TCP.'}
        failed: &phase {type: string, maxLength: 32, description: 'The phase that failed: name, connect, tls or answer.'}
        fault: &fault
          type: string
          maxLength: 32
          description: 'How it failed: no_name, no_address, broken_dns (the resolver fails for this name, and works for others), timeout, stalled (some bytes came, but no complete answer), refused, unreachable, closed, hung_up (closed before one byte of TLS), no_tls (something else came), expired, wrong_name, untrusted, self_signed, no_intermediate (the certificate came alone, and its issuer is unknown), no_message (the awaited message didn''t come) or wrong.'
        expired: {type: string, format: date-time, description: When the certificate expired.}
        place: {type: integer, minimum: 1, maximum: 255, description: 'The place of that certificate in the chain; 1 is the server''s own.'}
        root: {type: boolean, description: That certificate is a root authority's.}
        status: {type: integer, minimum: 1, maximum: 65535, description: 'The code of the answer that made the run fail: HTTP''s, or that of SMTP or FTP.'}
        lost: {type: boolean, description: 'Packets were lost: some pings, or a part of the connection that failed.'}
        elsewhere: {type: boolean, description: 'Address and phase are about another server than the check''s, such as a proxy or the target of a redirect.'}
        host: {type: string, maxLength: 254, description: 'The name of that other server, if a redirect or a later request led to it.'}
        others: {type: array, maxItems: 16, items: {$ref: '#/components/schemas/Attempt'}, description: The host's other addresses that were tried to the end.}
        named: {type: array, maxItems: 16, items: {type: string}, description: 'All addresses of the name, if the run failed and they are known.'}
    Attempt:
      type: object
      description: One more address of a host. It worked if no phase failed.
      required: [address]
      properties:
        address: {type: string}
        failed: *phase
        fault: *fault
