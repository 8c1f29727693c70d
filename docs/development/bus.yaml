# What the nodes say to each other. Only they may use it; ../asyncapi.yaml has what is public, and the schemas that both files need.
# tests/asyncapi holds both against the code: every subject, field and value of an enum stands here and there, or a test fails.
asyncapi: 3.0.0
id: urn:org:dmonitor:internal
info:
  title: dmonitor's internal messages
  version: 1.5.0
defaultContentType: application/json

channels:
  proposals:
    address: dmonitor.propose.{event}.{test}.{host}
    title: Proposed outage events
    description: >-
      Arbiters publish their proposals here by compare-and-swap. Don't subscribe: you would also get proposals that lost
      the race. Messages in the stream have this subject.
    parameters:
      event:
        enum: [opened, closed, removed]
        description: What happened. New values may be added; ignore those that you don't know.
      test: &testParameter
        description: The test's name, one token.
      host: &hostParameter
        description: The host's name. It is the rest of the subject, including dots.
    messages:
      outage:
        $ref: '../asyncapi.yaml#/components/messages/outage'
    x-stream: OUTAGES
  jobs:
    address: dmonitor.jobs.{node}
    title: Jobs to run a check now
    parameters:
      node: &nodeParameter
        description: The node's name, one token.
    messages:
      job:
        $ref: '#/components/messages/job'
  confirmations:
    address: dmonitor.confirm.{test}.{host}
    title: Requests to run a check at once
    parameters:
      test: *testParameter
      host: *hostParameter
    messages:
      confirmation:
        $ref: '#/components/messages/confirmation'
  results:
    address: dmonitor.results.{node}.{test}.{host}
    title: The result of each check run
    parameters:
      node: *nodeParameter
      test: *testParameter
      host: *hostParameter
    messages:
      result:
        $ref: '#/components/messages/result'
    x-stream: RESULTS
  traces:
    address: dmonitor.traces.{node}.{test}.{host}
    title: The path from a node to a host that some node doesn't reach
    parameters:
      node: *nodeParameter
      test: *testParameter
      host: *hostParameter
    messages:
      trace:
        $ref: '#/components/messages/trace'
  presence:
    address: dmonitor.presence.{node}
    title: Which nodes are up, every second
    parameters:
      node: *nodeParameter
    messages:
      presence:
        $ref: '#/components/messages/presence'
  notices:
    address: dmonitor.notices.{notice}
    title: Queued notifications
    parameters:
      notice: &noticeParameter
        description: The notification's id.
    messages:
      notice:
        $ref: '#/components/messages/notice'
    x-stream: NOTICES
  deliveries:
    address: dmonitor.deliveries.{outcome}.{notice}
    title: What became of each notification
    parameters:
      outcome:
        enum: [sent, failed]
        description: Whether it was sent or given up.
      notice: *noticeParameter
    messages:
      delivery:
        $ref: '#/components/messages/delivery'
    x-stream: DELIVERIES
  records:
    address: dmonitor.records.{kind}.{record}
    title: What is stored until it is due
    parameters:
      kind:
        enum: [waiting, month, finding, digest, bundle]
        description: 'The kind of record: a notification that is not due yet; the totals of a month; a warning or a partial outage; up to when a recipient was notified of those; the outages that one link acknowledges.'
      record:
        description: 'The record''s name: the id of the notification, the month and the part, such as 2026-11-part0, or a hash of what it is about.'
    messages:
      waiting:
        $ref: '#/components/messages/waiting'
      month:
        $ref: '#/components/messages/month'
      finding:
        $ref: '#/components/messages/finding'
      digest:
        $ref: '#/components/messages/digest'
      bundle:
        $ref: '#/components/messages/bundle'
    x-stream: RECORDS
  beats:
    address: dmonitor.beats.{kind}.{test}.{host}
    title: What jobs have reported to heartbeat checks
    parameters:
      kind:
        enum: [start, ok, warning, fail, unknown, log, added]
        description: What the beat reports. A message of the kind "added" has no beat; it says when a node first saw the check.
      test: *testParameter
      host: *hostParameter
    messages:
      note:
        $ref: '#/components/messages/note'
    x-stream: BEATS
  contributions:
    address: $KV.CONFIG.{node}
    title: The configuration of each node
    description: >-
      A key-value bucket; the key is the node's name. If the checks and hosts of a node don't fit into one message, they are in pieces, and
      the message of the node lists these. Each piece is a contribution with nothing but checks, hosts and off, compressed with gzip, under
      $KV.CONFIG.{node}.{number}.a or .b.
    parameters:
      node: *nodeParameter
    messages:
      contribution:
        $ref: '#/components/messages/contribution'
    x-bucket: CONFIG
  contributionStored:
    address: dmonitor.config.{node}
    title: A contribution was stored
    description: Headers only. The bus itself publishes them after it has stored the contribution.
    parameters:
      node: *nodeParameter
    messages:
      contributionStored:
        $ref: '#/components/messages/contributionStored'
  troubles:
    address: dmonitor.troubles.{event}.{kind}.{about}
    title: Committed events of problems of dmonitor itself
    description: As with outages, the stream TROUBLES publishes an event here after it has stored it.
    parameters: &troubleParameters
      event:
        enum: [began, grew, ended]
        description: What happened. New values may be added; ignore those that you don't know.
      kind:
        enum: [blind, node, majority, disk, reach, certificate, link, copy, sender, crashes, upgrade, offline]
        description: The kind of problem.
      about:
        description: The node that has the problem; "all" if it isn't about one node.
    messages:
      trouble:
        $ref: '#/components/messages/trouble'
  troubleProposals:
    address: dmonitor.propose-trouble.{event}.{kind}.{about}
    title: Proposed events of troubles
    description: As with proposed outage events, don't subscribe.
    parameters: *troubleParameters
    messages:
      trouble:
        $ref: '#/components/messages/trouble'
    x-stream: TROUBLES
  uncommitted:
    address: dmonitor.uncommitted.{node}
    title: Decisions that an arbiter can't commit, because there is no majority
    parameters:
      node: *nodeParameter
    messages:
      uncommitted:
        $ref: '#/components/messages/uncommitted'
  told:
    address: dmonitor.told.{node}
    title: Whom a mailer notifies, or has notified, without a majority
    parameters:
      node: *nodeParameter
    messages:
      told:
        $ref: '#/components/messages/told'
  toldQuestions:
    address: dmonitor.told-ask.{node}
    title: A mailer asks who was notified without a majority
    parameters:
      node: *nodeParameter
    messages:
      toldAsk:
        $ref: '#/components/messages/toldAsk'
  remarks:
    address: dmonitor.remarks.{kind}.{test}.{host}
    title: What happened to the notifications of an outage, and why
    description: This includes remarks that the log refuses. Subscribe to dmonitor.stored.remarks instead.
    parameters: &remarkParameters
      kind:
        enum: [acknowledged, unacknowledged, suppressed, reminded, flapping, steady, commented]
        description: What was done. New values may be added; ignore those that you don't know.
      test: *testParameter
      host: *hostParameter
    messages:
      remark:
        $ref: '#/components/messages/remark'
    x-stream: REMARKS
  silences:
    address: dmonitor.silences.{silence}
    title: New, changed and removed silences
    description: This includes silences that the log refuses. Subscribe to dmonitor.stored.silences instead.
    parameters: &silenceParameters
      silence:
        description: The silence's id.
    messages:
      silence:
        $ref: '#/components/messages/silence'
    x-stream: REMARKS
  storedRemarks:
    address: dmonitor.stored.remarks.{kind}.{test}.{host}
    title: Remarks that the log has accepted
    parameters: *remarkParameters
    messages:
      remark:
        $ref: '#/components/messages/remark'
  storedSilences:
    address: dmonitor.stored.silences.{silence}
    title: Silences that the log has accepted
    parameters: *silenceParameters
    messages:
      silence:
        $ref: '#/components/messages/silence'
  rounds:
    address: dmonitor.rounds.{verdict}.{test}.{host}
    title: How each round ended
    parameters:
      verdict:
        enum: [down, up, dismissed]
        description: How it ended.
      test: *testParameter
      host: *hostParameter
    messages:
      round:
        $ref: '#/components/messages/round'
    x-stream: HISTORY
  summaries:
    address: dmonitor.summaries.{period}.{part}
    title: The results of the checks in an hour or a day
    parameters:
      period:
        enum: [hour, day]
        description: The length of the period, in UTC.
      part:
        description: "0 to 63: FNV-1a (32 bits) of HOST/TEST, modulo 64."
    messages:
      summaries:
        $ref: '#/components/messages/summaries'
    x-stream: HISTORY
  audit:
    address: dmonitor.audit.{kind}
    title: Who changed what
    parameters:
      kind:
        description: What the entries are about, such as actions or files.
    messages:
      audit:
        $ref: '#/components/messages/audit'
    x-stream: AUDIT

operations:
  audit:
    action: send
    channel: {$ref: '#/channels/audit'}
    summary: A node stores what a person did, or how the configuration has changed.
  beat:
    action: send
    channel: {$ref: '#/channels/beats'}
    summary: The node that has received a beat stores it. It may do so twice.
  remark:
    action: send
    channel: {$ref: '#/channels/remarks'}
    summary: A mailer records why it notifies people or withholds a notification. A member records what an operator did.
  silence:
    action: send
    channel: {$ref: '#/channels/silences'}
    summary: A member stores the silence that an operator has asked for.
  tellRemark:
    action: send
    channel: {$ref: '#/channels/storedRemarks'}
    summary: The bus republishes the remarks that the stream REMARKS has stored.
  tellSilence:
    action: send
    channel: {$ref: '#/channels/storedSilences'}
    summary: The bus republishes the silences that the stream REMARKS has stored.
  keepRound:
    action: send
    channel: {$ref: '#/channels/rounds'}
    summary: An arbiter stores how a round ended. The first arbiter's message is kept.
  summarise:
    action: send
    channel: {$ref: '#/channels/summaries'}
    summary: An arbiter stores the results of an hour or a day. The first arbiter's message is kept.
  tellTrouble:
    action: send
    channel: {$ref: '#/channels/troubles'}
    summary: The bus republishes the events that the stream TROUBLES has stored.
  proposeTrouble:
    action: send
    channel: {$ref: '#/channels/troubleProposals'}
    summary: Every arbiter that notices the beginning or end of a trouble proposes an event. One of them is committed.
  sayUncommitted:
    action: send
    channel: {$ref: '#/channels/uncommitted'}
    summary: Every few seconds an arbiter publishes the decisions that it has been unable to commit for half a minute.
  sayTold:
    action: send
    channel: {$ref: '#/channels/told'}
    summary: The mailer that notifies people announces it before, reports it afterwards, and again when it is asked.
  askTold:
    action: send
    channel: {$ref: '#/channels/toldQuestions'}
    summary: Before a mailer notifies people of an event that was committed late, it asks who has been notified already.
  proposeOutage:
    action: send
    channel: {$ref: '#/channels/proposals'}
    summary: Every arbiter that reaches a decision proposes it. One proposal is committed.
  giveJob:
    action: send
    channel: {$ref: '#/channels/jobs'}
    summary: The scheduler publishes a job for each check run that is due.
  askToConfirm:
    action: send
    channel: {$ref: '#/channels/confirmations'}
    summary: After the first down vote, an arbiter asks the other nodes to run the check.
  reportResult:
    action: send
    channel: {$ref: '#/channels/results'}
    summary: A prober publishes the result of a plugin.
  reportTrace:
    action: send
    channel: {$ref: '#/channels/traces'}
    summary: A prober publishes the path that its packets took.
  sayPresent:
    action: send
    channel: {$ref: '#/channels/presence'}
    summary: A prober reports every second that it is up.
  queueNotice:
    action: send
    channel: {$ref: '#/channels/notices'}
    summary: A mailer queues one notification for each recipient of a committed event.
  postponeNotice:
    action: send
    channel: {$ref: '#/channels/records'}
    summary: A mailer stores a notification that has to wait, and queues it again when it is due. An arbiter stores warnings and partial outages.
  recordDelivery:
    action: send
    channel: {$ref: '#/channels/deliveries'}
    summary: A mailer records whether a notification was sent or given up.
  contribute:
    action: send
    channel: {$ref: '#/channels/contributions'}
    summary: A node stores its configuration.
  tellContribution:
    action: send
    channel: {$ref: '#/channels/contributionStored'}
    summary: The bus reports that a contribution was stored.

components:
  messages:
    trouble:
      title: Trouble event
      summary: A problem of dmonitor itself began, grew or ended.
      headers: {$ref: '../asyncapi.yaml#/components/schemas/CloudEvent'}
      payload: {$ref: '#/components/schemas/Trouble'}
    remark:
      title: Remark
      payload: {$ref: '#/components/schemas/Remark'}
    silence:
      title: Silence
      payload: {$ref: '#/components/schemas/Silence'}
    round:
      title: Round
      payload: {$ref: '#/components/schemas/Round'}
    summaries:
      title: Summaries
      summary: Compressed, as the header Content-Encoding says.
      payload: {$ref: '#/components/schemas/Summaries'}
    month:
      title: Totals of a month
      summary: Compressed, as the header Content-Encoding says.
      payload: {$ref: '#/components/schemas/Month'}
    uncommitted:
      title: Uncommitted decision
      payload: {$ref: '#/components/schemas/Uncommitted'}
    told:
      title: Notified without a majority
      payload: {$ref: '#/components/schemas/Told'}
    toldAsk:
      title: Question
      payload: {$ref: '#/components/schemas/ToldAsk'}
    job:
      title: Job
      payload: {$ref: '#/components/schemas/Job'}
    confirmation:
      title: Confirmation
      payload: {$ref: '#/components/schemas/Confirmation'}
    result:
      title: Result
      payload: {$ref: '#/components/schemas/Result'}
    trace:
      title: Trace
      payload: {$ref: '#/components/schemas/Trace'}
    presence:
      title: Presence
      payload: {$ref: '#/components/schemas/Presence'}
    notice:
      title: Notification
      payload: {$ref: '#/components/schemas/Notice'}
    finding:
      title: Warning or partial outage
      payload: {$ref: '#/components/schemas/Finding'}
    digest:
      title: Up to when a recipient was notified of warnings
      payload: {$ref: '#/components/schemas/Digest'}
    note:
      title: A beat of a heartbeat check
      payload: {$ref: '#/components/schemas/Note'}
    bundle:
      title: Outages that one link acknowledges
      payload: {$ref: '#/components/schemas/Bundle'}
    waiting:
      title: Waiting notification
      payload: {$ref: '#/components/schemas/Waiting'}
    delivery:
      title: Delivery
      payload: {$ref: '#/components/schemas/Delivery'}
    contribution:
      title: Contribution
      payload: {$ref: '#/components/schemas/Contribution'}
    audit:
      title: Entries of the audit
      summary: Only nodes read the body. Programs get the entries from the API.
    contributionStored:
      title: Contribution stored
      summary: Without a body.
  schemas:
    Outcome:
      type: string
      description: Whether a notification was sent or given up.
      enum: [sent, failed]
    TroubleKind:
      type: string
      description: >-
        A problem of dmonitor itself. blind: too few nodes can run some checks. node: a node is gone. majority: there is
        none, so nothing can be committed. disk: a node's disk is almost full, or can't be written.
        reach: some recipients can't be notified. crashes: a node keeps dying. upgrade: a node is too old.
        offline: some nodes don't reach the Internet.
      enum: [blind, node, majority, disk, reach, certificate, link, copy, sender, crashes, upgrade, offline]
    TroubleEvent:
      type: string
      description: What happened to a trouble.
      enum: [began, grew, ended]
    RemarkKind:
      type: string
      description: What happened to the notifications of an outage.
      enum: [acknowledged, unacknowledged, suppressed, reminded, flapping, steady, commented]
    Cause:
      type: string
      description: Why people are not notified.
      enum: [silence, maintenance, parent, flapping, for]
    Verdict:
      type: string
      description: How a round ended.
      enum: [down, up, dismissed]
    Period:
      type: string
      description: The length of a summary's period, in UTC.
      enum: [hour, day]
    Inbound:
      type: object
      description: A file in inbound.d.
      required: [name, edited]
      properties:
        name: {type: string}
        recipients: {type: array, maxItems: 256, items: {type: string}, description: 'Without them, alert.d decides.'}
        no_recipients: {type: boolean, description: 'Nobody is wanted, whatever alert.d says. Then recipients is missing.'}
        secret: {type: string, maxLength: 256, description: The name of the secret that is its key.}
        key_hash: {type: string, maxLength: 256, description: 'Of a key in the file itself. Without this and secret, the key is derived.'}
        expire_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: An alert that isn't repeated for so long ends.}
        forever: {type: boolean, description: No alert expires.}
        for_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'People are notified when an alert has lasted so long, an hour at most. Missing: at once.'}
        edited: {type: string, format: date-time}
        from: {type: string, description: 'The source whose file is in force. Never in a contribution.'}
        rules: {type: array, maxItems: 100, items: {$ref: '#/components/schemas/AlertRule'}}
        host_labels: {type: array, maxItems: 16, items: {type: string}, description: The first of them that an alert has names its host.}
    AlertRule:
      type: object
      description: For the recipients and for as, the first matching rule that has them counts.
      required: [labels]
      properties:
        labels: {type: array, maxItems: 16, items: {$ref: '#/components/schemas/LabelMatch'}, description: All must match.}
        recipients: {type: array, maxItems: 256, items: {type: string}}
        no_recipients: {type: boolean, description: Nobody is wanted. Then recipients is missing.}
        as: {type: string, description: 'outage, warning or ignored.'}
        line: {type: integer, description: In the file.}
    LabelMatch:
      type: object
      required: [name, patterns]
      properties:
        name: {type: string, maxLength: 128}
        patterns: {type: array, maxItems: 256, items: {type: string}, description: One of them must match a value of the label.}
    Trouble:
      type: object
      required: [v, id, trouble, step, kind, event, time, began, reason, by]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        id: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: Of this event.}
        trouble: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'Of the trouble: the same in all its events.'}
        step: {type: integer, minimum: 1, description: '1 when the trouble began, one more with each event.'}
        kind: {$ref: '#/components/schemas/TroubleKind'}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: 'For the kinds node, disk and crashes: the node that has the problem.'}
        event: {$ref: '#/components/schemas/TroubleEvent'}
        time: {type: string, format: date-time, description: 'When the arbiter decided it, by its clock.'}
        began: {type: string, format: date-time, description: 'When the problem began, as far as is known.'}
        checks:
          type: array
          maxItems: 200
          description: 'For the kind blind, while it lasts: the blind checks.'
          items: {$ref: '#/components/schemas/BlindCheck'}
        total: {type: integer, minimum: 0, description: 'How many checks are blind, including those that aren''t listed.'}
        retired: {type: boolean, description: 'If the trouble of a node has ended: the node was removed for good, and isn''t back.'}
        recipients: {type: array, maxItems: 256, items: {type: string, maxLength: 254}, description: 'For the kind reach: who can''t be notified. An entry mail stands for everybody with a mail address.'}
        urgent: {type: boolean, description: 'For the kind disk: the node stores nothing, so it doesn''t count in the majority.'}
        prober: {type: boolean, description: 'For the kind node: it is a remote prober, which is no member of the bus.'}
        not_monitored:
          type: array
          maxItems: 200
          description: 'For the beginning of the kind node: the checks that no node can run without it. Old messages lack it.'
          items: {$ref: '#/components/schemas/Check'}
        not_monitored_total: {type: integer, minimum: 0, description: 'How many such checks there are, including those that aren''t listed.'}
        reason: {type: string, maxLength: 1024, description: One sentence for people.}
        by: {type: string, maxLength: 256, description: The arbiter whose proposal was committed.}
        code: {type: string, maxLength: 256, description: 'What reason says, for programs: plain, overload, abstains, mistake, covered, gone, never_seen or lone. Treat any other value as plain. Old messages lack it.'}
        quotes: {type: string, maxLength: 256, description: 'A fingerprint of the problem of a node that reason quotes. It is only for comparing.'}
    Check:
      type: object
      required: [host, test]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
    BlindCheck:
      type: object
      required: [host, test, able, agree, reason]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        able: {type: integer, minimum: 0, description: How many sites can run the check.}
        agree: {type: integer, minimum: 1, maximum: 64, description: How many sites have to agree.}
        reason: {type: string, maxLength: 1024, description: One sentence for people.}
        mistake_on: {type: string, description: 'The node whose file for the check has a mistake, so that the check isn''t in the configuration.'}
    Uncommitted:
      type: object
      required: [v, by, since]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        by: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The arbiter's node.}
        since: {type: string, format: date-time, description: When the arbiter decided it.}
        outage: {$ref: '../asyncapi.yaml#/components/schemas/Outage', description: 'The event. There is either an outage or a trouble.'}
        trouble: {$ref: '#/components/schemas/Trouble'}
    Told:
      type: object
      required: [v, by, about, event, claim, recipients, decided, time]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        by: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The mailer's node.}
        about: {type: string, description: The subject on which the event is published when it is committed.}
        event: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: Of the event that people are notified of.}
        claim: {type: boolean, description: 'The mailer is notifying people now. False: it has notified them.'}
        queued: {type: boolean, description: 'The notifications go through the queue. Nobody else should notify people now.'}
        recipients: {type: array, maxItems: 10000, items: {type: string}}
        decided: {type: string, format: date-time, description: When the event was decided.}
        time: {type: string, format: date-time, description: 'When people were notified, or when the mailer announced it.'}
    ToldAsk:
      type: object
      required: [v, by, about]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        by: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The mailer that asks.}
        about: {type: string, description: As in Told.}
    Job:
      type: object
      required: [v, id, node, host, test, plugin, timeout_ms, interval_ms, due]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        id: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'Check, node and due moment; a prober runs an id once.'}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        plugin: {$ref: '../asyncapi.yaml#/components/schemas/Test', description: 'Without "check_"; usually the test''s name.'}
        args: &args
          type: array
          maxItems: 64
          description: The plugin's arguments. Without them it gets only the host.
          items: {type: string, maxLength: 4096}
        timeout_ms: &timeout {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        retries: &retries {type: integer, minimum: 0, maximum: 5, description: 'How often a node repeats a failed try before it reports DOWN. Missing: the default for the plugin.'}
        address: &hostAddress {type: string, description: 'From the host''s _host. Included plugins connect there, unless args name a host.'}
        interval_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: A job that waited longer is dropped.}
        due: {type: string, format: date-time, description: 'The scheduler''s clock.'}
        owner: &owner
          type: string
          maxLength: 263
          description: 'The check''s source, or "editor:" and a name. A prober shares its time between owners. A job has none if one folder has all checks.'
        hurried: {type: boolean, description: 'The pauses between its tries are short, because a notification waits for it.'}
    Trace:
      type: object
      required: [v, node, host, test, time, address, hops, end]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        time: {type: string, format: date-time, description: 'When it began, by the node''s clock.'}
        address: {type: string, description: The IP address of the host.}
        port: {type: integer}
        transport: {type: string, description: 'udp or icmp. Missing for TCP.'}
        hops: {type: array, maxItems: 30, items: {$ref: '#/components/schemas/Hop'}, description: 'The routers, up to the last one that answered.'}
        end: {type: string, description: 'connected, refused, unreachable, prohibited or silent. Expect further ends.'}
        echo: {type: string, description: 'answered or silent. Missing if the node can''t ping.'}
        usual: {$ref: '#/components/schemas/Usual'}
    Hop:
      type: object
      properties:
        address: {type: string, description: 'The IP address of the router. Missing if it didn''t answer.'}
        took_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
    Usual:
      type: object
      description: The path of the node's last trace that reached the host.
      required: [time, hops]
      properties:
        time: {type: string, format: date-time}
        hops: {type: array, maxItems: 30, items: {$ref: '#/components/schemas/Hop'}}
        echo: {type: string}
    Confirmation:
      type: object
      required: [v, id, nodes, host, test, plugin, timeout_ms]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        id: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: The id of the result that caused it.}
        nodes: {type: array, maxItems: 256, items: {$ref: '../asyncapi.yaml#/components/schemas/Node'}, description: The nodes that are asked.}
        owner: *owner
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        plugin: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        args: *args
        timeout_ms: *timeout
        retries: *retries
        address: *hostAddress
        trace: {type: boolean, description: The nodes also trace their path to the host.}
    Result:
      type: object
      required: [v, id, node, site, host, test, status, output, started, elapsed_ms]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        id: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'The job''s id; for a confirmation that of the confirmation, "~" and the node.'}
        confirms: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: Id of the confirmation it answers.}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        site: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        status: {$ref: '../asyncapi.yaml#/components/schemas/Status'}
        output: {type: string, maxLength: 24576, description: 'The first line, without performance data. If the plugin could not run: the reason.'}
        detail: {type: string, maxLength: 49152, description: 'Further lines, and the plugin''s standard error.'}
        perf: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Perf'}}
        due: {type: string, format: date-time, description: When the job was due. Missing for a confirmation.}
        started: {type: string, format: date-time, description: 'The node''s clock.'}
        elapsed_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: How long the plugin ran.}
        response_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'How long the host took, by the plugin''s own measurement.'}
        probe: {$ref: '../asyncapi.yaml#/components/schemas/Probe'}
        reply: {type: string, maxLength: 1200, description: 'What a web server said with a failing status: up to 300 characters of its text, or a page''s title.'}
        failed_tries: {type: integer, minimum: 0, description: 'How many tries of this run failed, with the last one of a run that is down.'}
        failed_output: {type: string, maxLength: 4096, description: 'In a run that is up, the output of the latest failed try.'}
        awaits_beat: {type: boolean, description: 'A heartbeat check whose job has never reported.'}
    Perf:
      type: object
      description: One entry of a plugin's performance data.
      required: [label, value]
      properties:
        label: {type: string, maxLength: 256}
        value: {type: number}
        unit: {type: string, maxLength: 256}
        warn: {type: string, maxLength: 256}
        crit: {type: string, maxLength: 256}
        min: {type: number}
        max: {type: number}
    Presence:
      type: object
      required: [v, node, site, version, instance, plugins, running, late, leaving]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        site: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        version: {type: string, maxLength: 256, description: Of dmonitor.}
        instance: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: Differs between two processes that claim the same node.}
        plugins: {type: array, maxItems: 1000, items: {$ref: '../asyncapi.yaml#/components/schemas/Test'}, description: 'Without "check_", sorted.'}
        running: {type: integer, minimum: 0, description: How many plugins are running now.}
        late: {type: integer, minimum: 0, description: How many jobs were dropped since the start because they were late.}
        leaving: {type: boolean, description: The prober is stopping. This is its last message.}
        withheld: {type: array, maxItems: 20, items: {$ref: '#/components/schemas/Withheld'}, description: Plugins that are installed but don't work.}
        own: {type: array, items: {$ref: '../asyncapi.yaml#/components/schemas/Test'}, description: Those of plugins that replace an included plugin.}
        site_proof: {type: string, maxLength: 256, description: 'Shows that the node really is at its site.'}
        arbiter: {type: boolean, description: 'The node has an arbiter, in the same process.'}
        format: {type: integer, description: 'The format of its release, which says what features it has. Without the field: 3 or older.'}
        offline: {type: boolean, description: 'The node doesn''t reach the Internet, and abstains from the checks of hosts there.'}
    Withheld:
      type: object
      description: A plugin that doesn't work on this node. The node abstains from its checks.
      required: [plugin, why]
      properties:
        plugin: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        why: {type: string, maxLength: 1024}
    Notice:
      type: object
      required: [v, id, recipient, created]
      properties:
        v: {type: integer, enum: [1, 2, 3, 4, 5, 6], description: '1. Releases up to 1.3 also wrote the others, with the same meaning.'}
        id: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'Hash of outage, event and recipient; also in the mail''s Message-ID.'}
        recipient: {type: string, maxLength: 254}
        created: {type: string, format: date-time, description: When it was queued.}
        event: {$ref: '../asyncapi.yaml#/components/schemas/Outage', description: The committed event that it is about.}
        remark: {$ref: '#/components/schemas/Remark', description: 'What it is about instead, such as a reminder. Then event is the check''s last one.'}
        host_note: {type: string, maxLength: 8192, description: The note about the host.}
        runbook: {type: string, maxLength: 2048, description: 'The host''s runbook: an http or https URL.'}
        trouble: {$ref: '#/components/schemas/Trouble', description: 'The problem of dmonitor that it is about. Then the four fields above are missing.'}
        bulletin: {$ref: '#/components/schemas/Bulletin', description: 'It is this text. Then there is neither an event nor a trouble.'}
        instead: {type: string, maxLength: 254, description: 'Who can''t be reached, so that this recipient is notified.'}
        again: {type: integer, minimum: 0, description: '1 or 2: everybody has missed the outage, so the fallback has begun again for the first or second time. It is missing in the first round.'}
        due: {type: string, format: date-time, description: 'When it was time to notify this recipient, if that was later than the event.'}
        because: {type: string, maxLength: 1024, description: 'Why this recipient is notified, for example because of being on call.'}
        corrects: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'A stale notice that may have arrived after the one about this event. This notice repeats the event, with an id of its own.'}
        stale: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'The outage or trouble that the stale notice was about. If that is over or was never committed, the correction ends its incident.'}
        waited: {$ref: '#/components/schemas/Waited', description: The attempts so far, if the notification had to wait.}
    Bulletin:
      type: object
      description: A text for people that is about neither an outage nor a trouble, such as a digest or a report.
      required: [key, kind, title, text, time]
      properties:
        key: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'Names the bulletin, such as report-2026-11. Each recipient gets it once.'}
        kind: {type: string, maxLength: 64, description: 'digest, warning, report or turn. Newer versions may add kinds.'}
        title: {type: string, maxLength: 200}
        text: {type: string, maxLength: 262144}
        time: {type: string, format: date-time, description: The moment to which it belongs.}
        incident: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'For incident managers: the key of the incident. Without it, key is used.'}
        ends: {type: boolean, description: The bulletin ends the incident instead of opening it.}
        report: {$ref: '#/components/schemas/PageReport'}
    PageReport:
      type: object
      description: The monthly report of a status page, in the page's language. It says the same as the text of its bulletin.
      required: [page, title, heading]
      properties:
        page: {type: string, description: The name of the page.}
        title: {type: string}
        heading: {type: string}
        tables: {type: array, items: {$ref: '#/components/schemas/ReportTable'}}
        url: {type: string, description: Where customers find the page.}
        button: {type: string, description: The text of the link to it.}
    ReportTable:
      type: object
      description: The components or the incidents in such a report.
      required: [heading]
      properties:
        heading: {type: string}
        rows: {type: array, items: {$ref: '#/components/schemas/ReportRow'}}
    ReportRow:
      type: object
      description: A component or an incident.
      required: [name]
      properties:
        name: {type: string}
        value: {type: string}
        note: {type: string}
    Waited:
      type: object
      description: What happened to a notification that could not be sent at once.
      required: [round, attempts, since]
      properties:
        round: {type: integer, minimum: 1, description: 'How often it has waited. The queue accepts a message id once in 24 h: each round has its own.'}
        attempts: {type: integer, minimum: 0, description: How often dmonitor has tried to send it.}
        since: {type: string, format: date-time, description: When it was first queued.}
        server: {type: string, maxLength: 1024, description: The mail server of the last attempt.}
        failure: {type: string, maxLength: 1024, description: Why that attempt failed.}
        age_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: For how long dmonitor had tried to send it by then.}
    WaitsFor:
      type: string
      description: 'What ends the wait before the notification is due. server: the mail server accepts any mail. recipient: it accepts a mail to the same recipient. time: nothing.'
      enum: [server, recipient, time]
    Waiting:
      type: object
      required: [v, notice, for, due, by]
      properties:
        v: {type: integer, enum: [1, 2, 3, 4, 5, 6], description: As for a notification.}
        notice: {$ref: '#/components/schemas/Notice', description: The notification as it will be queued.}
        for: {$ref: '#/components/schemas/WaitsFor'}
        due: {type: string, format: date-time, description: When it is queued again.}
        tried: {type: string, format: date-time, description: When dmonitor last tried to send it.}
        by: {type: string, maxLength: 256, description: The mailer that stored it.}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host', description: 'If set, it waits for others about this host, and is sent with them.'}
        storm: {type: boolean, description: 'It waits for the end of a pause in a storm, and is sent with the others of its sender.'}
    FindingKind:
      type: string
      description: 'warning: the latest results of two sites are warnings. partial: for half an hour, too few sites for an outage have reported DOWN, and others UP. flaky: a warning that the check fails again and again; its one vote is a recent failure.'
      enum: [warning, partial, flaky]
    Finding:
      type: object
      required: [v, kind, host, test, since, noted, output, votes, by]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        kind: {$ref: '#/components/schemas/FindingKind'}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        since: {type: string, format: date-time}
        noted: {type: string, format: date-time, description: 'When it was last news: when it was found, or reported for another reason.'}
        ended: {type: string, format: date-time, description: 'When it was over. The record is kept for another week.'}
        output: {type: string, maxLength: 4096, description: 'Of a node that reported it, when it was noted.'}
        texts: {type: array, maxItems: 4, items: {type: string, maxLength: 1024}, description: The reasons so far, without numbers.}
        votes: {type: array, maxItems: 256, items: {$ref: '../asyncapi.yaml#/components/schemas/NodeVote'}, description: The latest result of each node when it was noted.}
        by: {type: string, maxLength: 256, description: The arbiter.}
        reported_by: {type: string, maxLength: 256, description: 'Only of an alert: the file in inbound.d, or the person.'}
        alert: {$ref: '../asyncapi.yaml#/components/schemas/Alert'}
    Digest:
      type: object
      required: [v, recipient, until]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        recipient: {type: string, maxLength: 254}
        from: {type: string, format: date-time, description: The last bulletin has what was noted after this.}
        until: {type: string, format: date-time, description: Up to this.}
        written: {type: string, format: date-time, description: When the last bulletin was decided.}
        suppressed: {type: array, maxItems: 20000, items: {type: string}, description: 'Findings that no bulletin has had yet, because of a silence or maintenance. Each is the first 16 digits of the name of its record.'}
        late: {type: array, maxItems: 20000, items: {type: string}, description: Findings that the last bulletin has because they are no longer suppressed.}
        incidents: {type: array, maxItems: 2000, items: {$ref: '#/components/schemas/WarningIncident'}, description: 'Of an incident manager: the incidents for warnings that it may have open.'}
    WarningIncident:
      type: object
      required: [key]
      properties:
        key: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'Key of the incident, and of the bulletin that opens it.'}
        findings: {type: array, items: {type: string}, description: It lasts as long as one of these findings does.}
        sent: {type: boolean, description: The bulletin that opens it was delivered.}
        ended: {type: string, format: date-time, description: When its end was decided.}
    Bundle:
      type: object
      required: [v, outages]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        outages: {type: array, minItems: 1, maxItems: 1000, items: {$ref: '#/components/schemas/Bundled'}}
    Bundled:
      type: object
      required: [outage, host, test]
      properties:
        outage: {$ref: '../asyncapi.yaml#/components/schemas/Id'}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
    Delivery:
      type: object
      required: [v, notice, outcome, outage, event, host, test, recipient, time, attempts, by]
      properties:
        v: {type: integer, enum: [1, 2, 3, 4, 5, 6], description: As for a notification.}
        notice: {$ref: '../asyncapi.yaml#/components/schemas/Id'}
        outcome: {$ref: '#/components/schemas/Outcome'}
        remark: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'Id of the remark that the notification was about, if any.'}
        trouble: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: Id of the trouble's event. Then the next four fields are empty.}
        bulletin: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: Key of the bulletin that the notification was. Then they are empty, too.}
        corrects: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: 'Id of an outdated notification that arrived late, and that this one corrected.'}
        outage: {$ref: '../asyncapi.yaml#/components/schemas/Id'}
        event: {$ref: '../asyncapi.yaml#/components/schemas/Event'}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        recipient: {type: string, maxLength: 254}
        time: {type: string, format: date-time}
        after: {type: string, format: date-time, description: 'The time of a delivery just before, about the same check and recipient, that the mailer knew when it began this one. So the two arrived in this order, whatever the clocks say.'}
        attempts: {type: integer, minimum: 0}
        answer: {type: string, maxLength: 8192, description: 'The mail server''s reply, or the reason why the notification was given up.'}
        by: {type: string, maxLength: 256, description: The mailer.}
        code: {type: string, maxLength: 256, description: 'What answer says, for programs: plain, without_majority, needless, overtaken, recipient_removed, no_call, unproven, undelivered or never_left. Treat any other value as plain. Old messages lack it.'}
        in_vain: {type: string, maxLength: 256, description: 'Of a failed call: whether the phone rang, and woke nobody. One of no, unanswered, unacknowledged and not_repeated. Treat any other value as unanswered. Old deliveries lack it.'}
    Contribution:
      type: object
      required: [v, node, checks, recipients, time]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        source: {$ref: '#/components/schemas/Source'}
        checks: {type: array, items: {$ref: '#/components/schemas/Definition'}}
        recipients: {type: array, items: {$ref: '#/components/schemas/Recipient'}, description: Mail addresses.}
        channels: {type: array, items: {$ref: '#/components/schemas/Recipient'}, description: Recipients of other channels.}
        on_call: {type: array, items: {$ref: '#/components/schemas/Recipient'}, description: 'Rotas as recipients, as rota/NAME.'}
        rotas: {type: array, items: {$ref: '#/components/schemas/Rota'}, description: Who is on call when.}
        swaps: {type: array, maxItems: 2000, items: {$ref: '#/components/schemas/Swap'}, description: In the order in which they were made.}
        absences: {type: array, maxItems: 2000, items: {$ref: '#/components/schemas/Absence'}, description: Those that are in no person's file.}
        page_channels: {type: array, items: {type: string}, description: 'Channels that status pages name, or used to. They get no outages, unless their files say so.'}
        revoked: {type: array, maxItems: 1000, items: {$ref: '#/components/schemas/Revocation'}, description: Revoked credentials.}
        known: {type: array, items: {$ref: '#/components/schemas/KnownNode'}, description: 'The nodes that run checks, also while they are down. Only dmonitor-revoked has them.'}
        secrets: {type: array, maxItems: 4096, items: {$ref: '#/components/schemas/Secret'}, description: The files in secrets.d.}
        logins: {$ref: '#/components/schemas/Logins'}
        cluster: {$ref: '#/components/schemas/Cluster'}
        hosts: {type: array, items: {$ref: '#/components/schemas/HostFile'}, description: Settings of whole hosts.}
        off: {type: array, items: {$ref: '#/components/schemas/OffCheck'}, description: 'Checks that hosts have from their groups, and that their own folders switch off.'}
        paused: {type: array, items: {$ref: '#/components/schemas/Pause'}, description: 'Stored checks that don''t run. Only dmonitor-api has them.'}
        jobs: {type: array, items: {$ref: '#/components/schemas/OffCheck'}, description: 'The heartbeat checks among paused, and those that watch an expiry.'}
        pieces: {type: array, maxItems: 16384, items: {$ref: '#/components/schemas/Piece'}, description: 'Where checks, hosts and off are, if they don''t fit into this message.'}
        inbound: {type: array, maxItems: 100, items: {$ref: '#/components/schemas/Inbound'}, description: The files in inbound.d.}
        lists: {type: array, items: {$ref: '#/components/schemas/GroupList'}, description: 'The groups of hosts whose files the node has.'}
        pages: {type: array, items: {$ref: '#/components/schemas/StatusPage'}, description: The folders in status.d.}
        time: {type: string, format: date-time, description: When the node read its configuration folder.}
    Source:
      type: object
      description: Where a contribution comes from.
      properties:
        kind: {type: string, description: 'old: what a node had before it was replaced. applied: from dmonitor apply. Without the field: the folder of a node. Newer versions may add kinds.'}
        name: {type: string, description: 'What people call the source, such as tokyo.old. Without the field: as in node.'}
        folder: {type: string, description: Tells the folder of a node from that of an earlier node with the same name.}
        version: {type: integer, description: The version of the files of an applied folder.}
        by: {type: string, maxLength: 256, description: 'Who has applied the folder. Of an old source: the node that had it.'}
        since: {type: string, format: date-time, description: When it became an old source.}
    StatusPage:
      type: object
      required: [name, title, after_ms, components, edited]
      properties:
        name: {type: string, description: The name of the folder.}
        title: {type: string}
        url: {type: string, description: Where customers find the page.}
        home: {type: string, description: The site that the page is about.}
        after_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: Shorter outages open no incident.}
        login: {type: boolean, description: The page is private.}
        components: {type: array, items: {$ref: '#/components/schemas/Component'}}
        recipients: {type: array, items: {type: string}, description: They get each update.}
        report: {type: string, description: 'monthly: its recipients and subscribers get a report. Newer versions may add values.'}
        logo_svg: {type: string, format: byte}
        logo_png: {type: string, format: byte}
        style: {type: string, description: The file style.css.}
        language: {type: string, description: 'Such as de or pt-BR. Without the field: English.'}
        words: {type: object, additionalProperties: {type: string}, description: 'The file words: the page''s own texts, by key. Newer versions may add keys.'}
        subscribe: {type: string, description: 'Where people subscribe to its updates: an https, http or mailto address.'}
        mail: {$ref: '#/components/schemas/PageMail'}
        edited: {type: string, format: date-time}
    PageMail:
      type: object
      description: The account through which a status page sends mail to its subscribers. Such a page has neither subscribe nor login.
      required: [smtp_url, mail_from, mails_per_minute]
      properties:
        smtp_url: {type: string, description: Without a password. It may name secrets.}
        password_secret: {type: string, description: The secret that has the password.}
        smtp_oauth: {$ref: '#/components/schemas/MailOAuth'}
        mail_from: {type: string}
        mails_per_minute: {type: integer, minimum: 1, maximum: 6000}
        secrets: {type: array, maxItems: 256, items: {type: string}, description: The secrets that the account names.}
    Component:
      type: object
      description: A part of a service, as customers know it.
      required: [name, checks]
      properties:
        name: {type: string, description: 'Its key: NAME or GROUP/NAME.'}
        title: {type: string, description: The name that customers see instead of NAME. It may have slashes.}
        checks: {type: array, items: {type: string}, description: 'Patterns of checks. If there are none, only people set its state.'}
    Logins:
      type: object
      description: Who may log in, and how.
      properties:
        people: {type: array, maxItems: 2000, items: {$ref: '#/components/schemas/Person'}, description: The files in people.d.}
        provider: {$ref: '#/components/schemas/Provider'}
        removed: {type: object, additionalProperties: {type: string, format: date-time}, description: 'By name: when an apply removed a file of which another source had a copy.'}
    HTTPS:
      type: object
      description: 'The settings of https: auto. A missing field has its default.'
      properties:
        acme_url: {type: string, description: The address of the authority's ACME directory.}
        acme_root: {type: string, description: 'Further certificates to trust for that address, in PEM.'}
        acme_email: {type: string}
        acme_skip: {type: array, maxItems: 256, items: {type: string}, description: Names that get no certificate.}
        http_port: {type: integer}
        https_port: {type: integer}
    MailOAuth:
      type: object
      description: The login by OAuth, instead of a password. Its values may name secrets.
      required: [token_url, client_id, secret]
      properties:
        token_url: {type: string}
        client_id: {type: string}
        scope: {type: string}
        secret: {type: string, description: 'The secret that has client_secret. It is cluster.yaml if the value stands in the file.'}
    Cluster:
      type: object
      description: The file cluster.yaml. Of several copies, the newest check_from is in force, and the other settings of the newest copy that has any.
      required: [edited]
      properties:
        smtp_url: {type: string, description: 'The mail server, without a password. It may name secrets.'}
        password_secret: {type: string, description: 'The secret that has the password. It is cluster.yaml if the password stands in the file.'}
        smtp_oauth: {$ref: '#/components/schemas/MailOAuth'}
        mail_from: {type: string}
        url: {type: string, description: The address of the page.}
        https: {$ref: '#/components/schemas/HTTPS'}
        secrets: {type: array, maxItems: 256, items: {type: string}, description: The secrets that the mail settings name.}
        heartbeat_secret: {type: string, description: 'The secret that has heartbeat_url. It is cluster.yaml.heartbeat if the address stands in the file.'}
        heartbeat_names: {type: array, maxItems: 256, items: {type: string}, description: The secrets that heartbeat_url names.}
        public_listen: {type: string, description: 'The address, as host:port, at which each node serves what needs no login.'}
        public_url: {type: string, description: 'The address for jobs, senders of alerts and readers of status pages. Without it, url counts.'}
        check_from: {type: array, maxItems: 256, items: {$ref: '#/components/schemas/CheckFrom'}}
        edited: {type: string, format: date-time}
    CheckFrom:
      type: object
      description: Only these nodes can reach these hosts.
      required: [hosts, nodes]
      properties:
        hosts: {type: array, maxItems: 256, items: {type: string}, description: 'Globs, groups as @NAME, IP addresses and networks.'}
        nodes: {type: array, maxItems: 256, items: {$ref: '../asyncapi.yaml#/components/schemas/Node'}}
    KnownNode:
      type: object
      required: [node, site]
      properties:
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        site: {type: string}
        prober: {type: boolean, description: It can't run heartbeat checks.}
    Person:
      type: object
      required: [name, role, edited]
      properties:
        name: {type: string, description: The name of the file.}
        role: {type: string, description: 'viewer, operator, editor or admin. Any other role allows nothing.'}
        hosts: {type: array, maxItems: 256, items: {type: string}, description: 'What the person may change: patterns and groups. Missing: everything.'}
        login: {type: string, description: The mail address at the identity provider.}
        group: {type: string, description: A group at the identity provider.}
        edited: {type: string, format: date-time}
        notify: {type: array, maxItems: 10, items: {$ref: '#/components/schemas/PersonStep'}, description: 'Her steps, the earliest first.'}
        away: {type: array, items: {$ref: '#/components/schemas/Absence'}}
        zone: {type: string, description: 'The time zone of her days. Missing: UTC.'}
        named_viewer: {type: boolean, description: 'The file names the role viewer, which is also the default.'}
    Swap:
      type: object
      description: Puts a person on call in a rota. It wins over the rota's turns, and over earlier swaps.
      required: [id, rota, person, from, until, by, time]
      properties:
        id: {type: string}
        rota: {type: string}
        person: {type: string, description: The name of a file in people.d.}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        by: {type: string, description: Who made it.}
        time: {type: string, format: date-time, description: When it was made.}
    Absence:
      type: object
      description: A time in which a person is skipped.
      required: [person, from, until]
      properties:
        id: {type: string, description: 'Missing: it is in her file.'}
        person: {type: string, description: The name of a file in people.d.}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        by: {type: string, description: Who made it.}
    PersonStep:
      type: object
      required: [to]
      properties:
        to: {type: string, description: A mail address or CHANNEL/NAME.}
        after_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: Counts from when an outage reaches the person.}
        line: {type: integer, description: In the file.}
    Provider:
      type: object
      description: The file login.yaml.
      required: [issuer, client_id, edited]
      properties:
        issuer: {type: string}
        client_id: {type: string}
        has_secret: {type: boolean, description: The client secret is the secret with the name login.yaml.}
        secrets: {type: array, maxItems: 256, items: {type: string}, description: 'The secrets that the client secret names.'}
        name: {type: string}
        scopes: {type: array, items: {type: string}}
        groups_claim: {type: string}
        trust_claim: {type: string, description: The claim whose address counts without email_verified.}
        edited: {type: string, format: date-time}
    Secret:
      type: object
      description: |
        A secret for checks. A check that needs secrets has the plugin dmonitor-secrets. Its first argument is PLUGIN:SECRET,SECRET, and
        the arguments of that plugin follow. If there are none, the first one may end with @ADDRESS, the address of the host.
      required: [name, edited]
      properties:
        name: {type: string, pattern: '^[a-z0-9][a-z0-9._-]{0,62}$', description: The name of its file.}
        sealed: {type: string, description: 'Its value, encrypted with the cluster key. Missing if there is no cluster key.'}
        edited: {type: string, format: date-time, description: 'When the file was last changed. Of several copies, the newest is in force.'}
    Pause:
      type: object
      required: [host, test, by, since]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        by: {type: string, description: Who paused the check.}
        since: {type: string, format: date-time}
    Piece:
      type: object
      required: [key, sum]
      properties:
        key: {type: string, description: The key in the bucket CONFIG.}
        sum: {type: string, description: 'The first 32 hexadecimal digits of the SHA-256 of its uncompressed JSON.'}
    Definition:
      type: object
      required: [host, test, plugin, timeout_ms, interval_ms, agree, edited]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        plugin: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        args: *args
        timeout_ms: *timeout
        retries: *retries
        address: *hostAddress
        interval_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        agree: {type: integer, minimum: 1, maximum: 64}
        own_agree: {type: boolean, description: The check's text has agree.}
        auto_agree: {type: boolean, description: 'agree is from the default auto. It counts as 1 if only one known site may run the check.'}
        nodes: {type: array, maxItems: 256, items: {$ref: '../asyncapi.yaml#/components/schemas/Node'}, description: Only these nodes run the check.}
        check_from: {type: boolean, description: 'nodes is from check_from in cluster.yaml; in no contribution.'}
        alone: {type: array, items: {$ref: '../asyncapi.yaml#/components/schemas/Node'}, description: 'The nodes of the only site that may run the check; in no contribution.'}
        fallback: {type: array, items: {$ref: '../asyncapi.yaml#/components/schemas/Node'}, description: 'The nodes of the site that decides alone while no remote prober votes; in no contribution.'}
        sites: {type: integer, minimum: 1, maximum: 256, description: 'Only so many sites run the check regularly. Missing: all.'}
        recipients: {type: array, maxItems: 256, items: {type: string}, description: 'Mail addresses. Only these and the next field are notified.'}
        channels: {type: array, maxItems: 256, items: {type: string}, description: 'Recipients of other channels, as CHANNEL/NAME.'}
        on_call: {type: array, maxItems: 256, items: {type: string}, description: 'Rotas, as rota/NAME.'}
        no_recipients: {type: boolean, description: 'Nobody is wanted, whatever alert.d says. Then the three lists above are missing.'}
        note: {type: string, maxLength: 8192, description: What to do about it.}
        remind_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'How often people get a reminder while it is down. Missing: never.'}
        for_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'People are notified when an outage has lasted so long, an hour at most. Missing: at once.'}
        target: {type: number, minimum: 0, maximum: 100, description: 'The availability that people want, in percent.'}
        group: {$ref: '../asyncapi.yaml#/components/schemas/Test', description: 'The group whose file defines the check. Missing: a file of the host''s own.'}
        edited: {type: string, format: date-time, description: When the file was last changed; the newest edit wins.}
        from: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The node it comes from; not on the bus.}
        editor: {type: string, maxLength: 256, description: Who last changed a check that was made on the page or by the API.}
    GroupList:
      type: object
      required: [group, hosts, tests]
      properties:
        group: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        source: {type: string, description: 'The file with the list of hosts, such as hosts.json. Missing: there is none.'}
        runs: {type: boolean, description: 'The file is a program, which prints the list.'}
        hosts: {type: integer, minimum: 0, description: How many hosts are in force.}
        tests: {type: integer, minimum: 0, description: How many files of tests the group has.}
        waits: {$ref: '#/components/schemas/WaitingList'}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The node that has the files; not on the bus.}
        complete: {type: string, format: date-time, description: 'Since when the program gives this list as the whole group. The newest such list counts.'}
        replaced_by: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The node whose complete list is newer and differs; not on the bus.}
    WaitingList:
      type: object
      description: A newer list of a group that isn't in force yet, because it lacks many hosts.
      required: [since, until, hosts, gone, of]
      properties:
        since: {type: string, format: date-time}
        until: {type: string, format: date-time, description: 'When it will be in force, unless somebody accepts it before.'}
        hosts: {type: integer, minimum: 0, description: How many hosts it has.}
        gone: {type: integer, minimum: 0, description: How many of those in force it lacks.}
        of: {type: integer, minimum: 0, description: How many were in force when it was found.}
    OffCheck:
      type: object
      required: [host, test, edited]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        edited: {type: string, format: date-time}
        id: {type: string, description: The hash of a heartbeat check's id.}
        methods: {type: string}
        expiry: {type: boolean, description: A paused check watches a certificate or a domain.}
    Recipient:
      type: object
      required: [address, operator, edited]
      properties:
        address: {type: string, maxLength: 254, description: 'A mail address, CHANNEL/NAME, or rota/NAME.'}
        hosts: {type: array, maxItems: 256, items: {type: string}, description: 'Patterns. Missing: every host.'}
        in_groups: {type: array, maxItems: 256, items: {type: string}, description: 'The same in place of hosts, if one of them is a group: @NAME.'}
        tests: {type: array, maxItems: 256, items: {type: string}, description: 'Patterns. Missing: every test.'}
        operator: {type: boolean, description: Whether the recipient is notified of problems of dmonitor itself.}
        else: {type: array, maxItems: 256, items: {type: string}, description: 'Who is notified if this recipient can''t be reached. Missing: the operators.'}
        when: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Window'}, description: 'The hours in which it is notified. Missing: always.'}
        after_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'It is notified only of outages that last so long and that nobody has acknowledged.'}
        warnings: {type: string, description: 'How it is notified of warnings: now, daily or off. Missing: daily for operators.'}
        warning_hours: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Window'}, description: 'The hours in which now means at once. Other warnings wait until they begin. Missing: always.'}
        reports: {type: string, description: 'monthly: it gets a report about each month.'}
        next_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'Of a rota: its next person is notified this often, until somebody acknowledges.'}
        turn_reminder_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'How long before a turn on call it is reminded of it.'}
        zone: {type: string, description: 'The time zone for what is sent at a time of day. Missing: UTC.'}
        edited: {type: string, format: date-time}
        rings_again: {type: boolean, description: 'The settings of a call have the key tries.'}
        interactive: {type: boolean, description: 'The settings of a recipient in Slack have the key answers or mention.'}
        operator_by: {type: string, description: 'Why a channel without hosts and tests is an operator: default, or file if its file says so. Missing in what releases before 1.4 have stored.'}
        mentioned_rotas: {type: array, items: {type: string}, description: 'The rotas in the setting mention, as rota/NAME.'}
        sealed: {type: string, maxLength: 65536, description: 'The url and settings of a channel, encrypted with the cluster key.'}
        holder: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: 'Without a cluster key, url and settings stay on this node.'}
        secrets: {type: array, maxItems: 256, items: {type: string}, description: 'The secrets that url and settings name.'}
    Revocation:
      type: object
      required: [kind, name, before]
      properties:
        kind: {type: string, pattern: '^[a-z0-9][a-z0-9-]{0,62}$', description: 'prober, reader or operator. New kinds may be added.'}
        name: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The name in the credentials.}
        before: {type: string, format: date-time, description: Credentials issued then or earlier are refused.}
        because: {type: string, maxLength: 1024}
    HostFile:
      type: object
      required: [host]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        address: {type: string, maxLength: 253, description: What plugins get instead of the host's name.}
        parents: {type: array, maxItems: 16, items: {type: string}, description: 'What the host is behind: hosts, or checks as HOST/TEST.'}
        note: {type: string, maxLength: 8192}
        runbook: {type: string, maxLength: 2048, description: 'A page that says what to do: an http or https URL.'}
        edited: {type: string, format: date-time, description: 'When its file _host was last changed. Missing: there is none.'}
        maintenance: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Window'}}
        planned: {type: string, format: date-time, description: 'When its file _maintenance was last changed. Missing: there is none.'}
        from: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The node it comes from; not on the bus.}
        groups: {type: array, maxItems: 64, items: {$ref: '../asyncapi.yaml#/components/schemas/Test'}, description: The groups that the host is in.}
        group: {$ref: '../asyncapi.yaml#/components/schemas/Test', description: 'The group whose _host it is. Missing: the host''s own.'}
        planned_group: {$ref: '../asyncapi.yaml#/components/schemas/Test', description: 'The same for _maintenance.'}
        plans:
          type: array
          description: Each _maintenance of a host that has several. The field maintenance then has the first 64 of all their windows.
          items: {$ref: '#/components/schemas/Plan'}
    Plan:
      type: object
      required: [edited]
      properties:
        group: {$ref: '../asyncapi.yaml#/components/schemas/Test', description: 'Missing: the host''s own.'}
        edited: {type: string, format: date-time}
        windows: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Window'}}
    Rota:
      type: object
      required: [name, turns, edited]
      properties:
        name: {type: string, maxLength: 64}
        turns: {type: array, maxItems: 256, items: {$ref: '#/components/schemas/Turn'}, description: The first one that covers a moment applies.}
        zone: {type: string, description: 'The time zone in which people read its times. Missing: UTC.'}
        edited: {type: string, format: date-time, description: When the file was last changed; the newest edit wins.}
        from: {$ref: '../asyncapi.yaml#/components/schemas/Node', description: The node it comes from; not on the bus.}
        swaps: {type: array, items: {$ref: '#/components/schemas/Swap'}, description: Those of this rota; not on the bus.}
        away: {type: array, items: {$ref: '#/components/schemas/Absence'}, description: The absences of its people; not on the bus.}
    Turn:
      type: object
      description: Everybody is on call in the window, or they take turns.
      required: [people]
      properties:
        window: {$ref: '#/components/schemas/Window'}
        days: {type: integer, minimum: 1, maximum: 366, description: 'How long each turn lasts. With hours, it is rounded up.'}
        hours: {type: integer, minimum: 1, maximum: 8784, description: 'How long each turn lasts by the clock, if that is not whole days.'}
        only: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Window'}, description: 'The weekly hours in which the turns apply. A turn without any of them is not counted. Missing: always.'}
        first: {type: string, description: The day on which the first turn begins.}
        at: {type: string, description: The time of day of each hand-over.}
        zone: {type: string, description: 'The time zone of that time. Missing: UTC.'}
        people: {type: array, minItems: 1, maxItems: 256, items: {type: string}}
        because: {type: string, description: The comment in the line.}
        line: {type: integer, description: The line in the file.}
    Window:
      type: object
      description: A planned time without notifications about a host, once (from, until) or every week (days, at, for_ms).
      properties:
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        days: {type: array, maxItems: 7, items: {type: string}, description: 'The days on which it begins, mon to sun.'}
        at: {type: string, description: 'When it begins on these days, as 02:30.'}
        for_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        lasts: {type: boolean, description: 'True: it lasts for for_ms. Missing: it ends when the clock shows at plus for_ms. The two differ when the clocks change.'}
        zone: {type: string, description: 'Time zone of at. Missing: UTC.'}
        because: {type: string, maxLength: 1024}
    Remark:
      type: object
      required: [v, id, outage, host, test, kind, step, time, by, reason]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        id: {$ref: '../asyncapi.yaml#/components/schemas/Id'}
        outage: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: The outage that it is about.}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        kind: {$ref: '#/components/schemas/RemarkKind'}
        step: {type: integer, minimum: 1, description: '1 for the first remark of its kind about this outage, one more with each. The steps of comments are in no order.'}
        event: {$ref: '../asyncapi.yaml#/components/schemas/Event', description: 'For the kind suppressed: the event that people were not notified of.'}
        cause: {$ref: '#/components/schemas/Cause', description: 'For the kind suppressed: the reason.'}
        until: {type: string, format: date-time, description: 'For the kind suppressed: when the reason ends, if that is known.'}
        ends: {type: string, format: date-time, description: 'For the kind acknowledged: when it ends by itself. A mailer then stores an unacknowledged with the same ends.'}
        time: {type: string, format: date-time}
        by: {type: string, maxLength: 256, description: "The operator, the recipient who was notified, or the mailer."}
        reason: {type: string, maxLength: 1024, description: One sentence for people.}
        code: {type: string, maxLength: 256, description: 'What reason says, for programs: plain, first, sms, button or with_earlier. Treat any other value as plain. Old messages lack it.'}
        for_ms: {type: number, description: 'If the cause for suppresses an opening: how long the outage has to last.'}
    Silence:
      type: object
      required: [v, id, pattern, from, until, by]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        id: {type: string, description: One subject token.}
        pattern: {type: string, maxLength: 2048, description: 'HOST/TEST or HOST, with wildcards; for alerts by label, HOST/TEST{NAME=VALUE}.'}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        because: {type: string, maxLength: 1024}
        by: {type: string, maxLength: 256, description: The operator.}
        removed_by: {type: string, maxLength: 256, description: The operator who removed it early.}
    Round:
      type: object
      required: [v, id, host, test, verdict, closing, started, ended, agree, able, votes, reason, by]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        id: {$ref: '../asyncapi.yaml#/components/schemas/Id', description: Of the result that started it.}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        verdict: {$ref: '#/components/schemas/Verdict'}
        closing: {type: boolean, description: The round checked whether an outage is over.}
        started: {type: string, format: date-time}
        ended: {type: string, format: date-time}
        agree: {type: integer, minimum: 1, maximum: 64, description: How many distinct sites had to agree.}
        able: {type: integer, minimum: 0, description: How many sites could run the check.}
        votes: {type: array, maxItems: 256, items: {$ref: '../asyncapi.yaml#/components/schemas/NodeVote'}}
        outage: {type: string, description: 'The outage that was opened or closed, or is open.'}
        reason: {type: string, maxLength: 1024, description: One sentence for people.}
        by: {type: string, maxLength: 256, description: The arbiter.}
        tape: {type: string, maxLength: 262144, description: The recorded input of the arbiter, for a replay.}
    Month:
      type: object
      required: [v, month, part, checks, by]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        month: {type: string, description: 'Such as 2026-11, in UTC.'}
        part: {type: integer, minimum: 0, maximum: 7}
        checks: {type: array, items: {$ref: '#/components/schemas/MonthTotal'}, description: 'Sorted by host, then test.'}
        by: {type: string, maxLength: 256, description: The mailer that wrote it.}
    MonthTotal:
      type: object
      required: [host, test, up_ms, down_ms]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        target: {type: number, minimum: 0, maximum: 100, description: The availability that people wanted at the end of the month, in percent.}
        up_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        down_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'An outage was open, outside silences and maintenance windows.'}
        silenced_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: An outage was open during a silence or a maintenance window.}
        blind_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: Too few nodes could run the check.}
        unmonitored_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'No result counted, although the check existed.'}
        outages: {type: integer, minimum: 0}
        longest: {type: array, maxItems: 20, items: {$ref: '#/components/schemas/MonthOutage'}, description: 'The longest outages, the oldest first.'}
        downtimes: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Downtime'}, description: 'The intervals that down_ms and silenced_ms are the sums of. Older versions stored none.'}
        pieces: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/MonthPiece'}, description: 'Only if its host joined or left a group in the month.'}
    MonthPiece:
      type: object
      description: The times of a check in a part of the month in which its host neither joined nor left a group.
      required: [from, until]
      properties:
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        up_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        down_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        silenced_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        blind_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
    Downtime:
      type: object
      description: An interval in which an outage was open. If there are too many, neighbours are joined, and the times add up to less than the interval.
      required: [from, until]
      properties:
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        down_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        silenced_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
    MonthOutage:
      type: object
      required: [from, until]
      properties:
        from: {type: string, format: date-time, description: 'When it began, or the month did.'}
        until: {type: string, format: date-time, description: 'When it ended, or the month did.'}
    Summaries:
      type: object
      required: [v, period, part, from, checks]
      properties:
        v: {$ref: '../asyncapi.yaml#/components/schemas/Version'}
        period: {$ref: '#/components/schemas/Period'}
        part: {type: integer, minimum: 0, maximum: 63}
        from: {type: string, format: date-time, description: When the period began.}
        checks: {type: array, items: {$ref: '#/components/schemas/Summary'}, description: 'Sorted by host, then test.'}
    Summary:
      type: object
      required: [period, host, test, from, up_ms, down_ms, nodes, by]
      properties:
        period: {$ref: '#/components/schemas/Period'}
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        from: {type: string, format: date-time, description: When the period began.}
        up_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        down_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'An outage was open, outside silences and maintenance windows.'}
        silenced_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: An outage was open during a silence or a maintenance window.}
        blind_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: Too few nodes could run the check.}
        unseen_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis', description: 'The check was not configured, or had not run yet.'}
        nodes: {type: array, maxItems: 256, items: {$ref: '#/components/schemas/NodeSummary'}}
        by: {type: string, maxLength: 256, description: The arbiter.}
        first: {type: string, format: date-time, description: 'The first moment that counted, if it is later than from.'}
        downtimes: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Downtime'}, description: 'The intervals that down_ms and silenced_ms are the sums of. Older versions stored none.'}
        values: {type: array, maxItems: 8, items: {$ref: '#/components/schemas/ValueSummary'}, description: 'The first values of the performance data.'}
        phases: {$ref: '#/components/schemas/PhaseSummary'}
    ValueSummary:
      type: object
      description: One value of the performance data, from the results of all nodes.
      required: [label, count, min, mean, max]
      properties:
        label: {type: string, maxLength: 256}
        unit: {type: string, maxLength: 256}
        warn: {type: string, maxLength: 256, description: The latest range for a warning.}
        crit: {type: string, maxLength: 256, description: The latest range for a failure.}
        count: {type: integer, minimum: 1, description: Results that had the value.}
        min: {type: number}
        mean: {type: number}
        max: {type: number}
    Note:
      type: object
      required: [host, test, expect, since]
      properties:
        host: {$ref: '../asyncapi.yaml#/components/schemas/Host'}
        test: {$ref: '../asyncapi.yaml#/components/schemas/Test'}
        expect: {type: string, description: The check's schedule.}
        since: {type: string, format: date-time, description: When a node first saw the check with that schedule.}
        beats: {type: array, items: {$ref: '#/components/schemas/Beat'}, description: 'In the stream, one at most.'}
        receivers: {type: array, items: {$ref: '#/components/schemas/Receiver'}, description: Only between nodes.}
        hung: {$ref: '#/components/schemas/Span', description: 'Only between nodes. The last run with a rid that got no end: its start, and when a node found that.'}
        late: {$ref: '#/components/schemas/Span', description: 'Only between nodes. The same for a run that gets more time because of a silence or maintenance.'}
        text: {type: string, maxLength: 8192, description: The end of what the job sent.}
    Beat:
      type: object
      required: [time, node, kind]
      properties:
        time: {type: string, format: date-time, description: When it arrived.}
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        kind: {$ref: '#/components/schemas/Kind'}
        exit: {type: integer, minimum: 0, maximum: 255}
        elapsed_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        rid: {type: string, maxLength: 64, description: Pairs a start with its end.}
        summary: {type: string, maxLength: 600, description: One line for the check's result.}
        roams: {type: boolean, description: The job has the addresses of several nodes.}
        perf: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Perf'}}
    Kind: {type: string, enum: [start, ok, warning, fail, unknown, log], description: What a beat reports.}
    Span:
      type: object
      required: [from, to]
      properties:
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
    Receiver:
      type: object
      description: When a node last received a beat of the check.
      required: [node, time]
      properties:
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        time: {type: string, format: date-time}
    PhaseSummary:
      type: object
      description: The mean time of each phase, of the results of all nodes that count as up and have a probe.
      required: [count]
      properties:
        count: {type: integer, minimum: 1}
        name_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        connect_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        tls_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        answer_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
    NodeSummary:
      type: object
      description: One node's results of a check. The response times are those of results that count as up.
      required: [node, up, down, none]
      properties:
        node: {$ref: '../asyncapi.yaml#/components/schemas/Node'}
        up: {type: integer, minimum: 0}
        down: {type: integer, minimum: 0}
        none: {type: integer, minimum: 0}
        min_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        p50_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        p95_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        max_ms: {$ref: '../asyncapi.yaml#/components/schemas/Millis'}
        slots: {type: array, maxItems: 256, items: {type: integer}, description: 'Slots of the distribution of response times. Slot 0 is half a millisecond; each further slot ends 6 % later than the one before.'}
        counts: {type: array, maxItems: 256, items: {type: integer}, description: How many response times are in each slot.}
