# The faults that the simulation finds today, in the product or in a checker. README.md says how to add and remove one.

faults:
  # Two changes meet while a run is open or waits.
  rename-loses-follower:
    what: "A deploy renames a job that has failed, and its follower. The follower never gets that date, and its proof passes."
    severe: true
    kinds: [a date is lost, the check passes over a date]
    plan: '{"seed":19,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"daily","hour":4,"zone":"Australia/Sydney"},"after":[],"tries":0,"dates":"All"},{"name":"sum","after":[{"name":"bill"}],"tries":0,"dates":"defaults"}],"from":1805976300000,"to":1806667500000}],"steps":[{"at":1806177900000,"pipeline":"bill","incident":"renameAfterFailure","seed":971865673}]}'
  restore-over-edit:
    what: "A restore with Redis takes back an edit to an earlier hour. A date is booked twice, and the proof passes."
    severe: true
    kinds: [a date is booked twice, the check passes over a doubled date]
    plan: '{"seed":1,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"daily","hour":4,"zone":"UTC"},"after":[],"tries":0,"dates":"defaults"}],"from":1799928300000,"to":1800619500000}],"steps":[{"at":1800014700000,"pipeline":"bill","incident":"restoreOverEdit","seed":4}]}'
  edit-in-pause-follower:
    what: "The hour of a job is edited after four paused nights. Its follower loses a date, and has no open time for it."
    severe: true
    kinds: [a date is lost]
    plan: '{"seed":1,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"daily","hour":4,"zone":"UTC"},"after":[],"tries":0,"dates":"defaults"},{"name":"sum","after":[{"name":"bill"}],"tries":0,"dates":"defaults"}],"from":1799928300000,"to":1800619500000}],"steps":[{"at":1800014700000,"pipeline":"bill","incident":"editInLongPause","seed":14}]}'
  edit-undone-follower:
    what: "An edit in a pause is taken back. The follower loses a date, and the confirmation that its proof recommends does nothing."
    severe: true
    kinds: [a confirm that the check recommends does nothing, a date is lost]
    plan: '{"seed":1,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"daily","hour":4,"zone":"UTC"},"after":[],"tries":0,"dates":"Queue"},{"name":"sum","after":[{"name":"bill"}],"tries":0,"dates":"Queue"}],"from":1799928300000,"to":1800619500000}],"steps":[{"at":1800014700000,"pipeline":"bill","incident":"editInLongPause","seed":11}]}'
  rollback-drops-dates:
    what: "A paused job is renamed with a new hour, and rolled back. The dates that waited get no run, and are not open."
    severe: true
    kinds: [a date is lost]
    plan: '{"seed":1,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"daily","hour":4,"zone":"UTC"},"after":[],"tries":0,"dates":"Queue"}],"from":1799928300000,"to":1800619500000}],"steps":[{"at":1800014700000,"pipeline":"bill","incident":"renameInPause","seed":3}]}'
  backfill-after-edit:
    what: "A night fails, the job moves to another hour, and a person backfills that day. The Job lacks some hours of the failure, and repeats others."
    severe: true
    kinds: [a backfill of a failed day gets other hours]
    plan: '{"seed":1,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":4,"zone":"UTC"},"after":[],"tries":0}],"from":1799928300000,"to":1800619500000}],"steps":[{"at":1800014700000,"pipeline":"load","incident":"backfillAfterEdit","seed":3}]}'
  rename-drops-latest:
    what: "A paused job with default policies is renamed with a new hour. Its latest missed run never starts, and the proof of that day passes."
    severe: true
    kinds: [the check passes over a gap]
    plan: '{"seed":23,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":4,"zone":"UTC"},"after":[],"tries":1,"hasDefaults":true}],"from":1801137900000,"to":1801742700000}],"steps":[{"at":1801299900000,"pipeline":"load","incident":"renameInPause","seed":597039884}]}'
  rollback-leaves-missed-time:
    what: "After a rename with a new hour and its rollback, the proof shows a missed time that the status does not count as open."
    severe: true
    kinds: [the status counts other open times]
    plan: '{"seed":57,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":6,"zone":"Europe/Berlin"},"after":[],"tries":0,"isReference":true}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1801440300000,"pipeline":"load","incident":"renameInPause","seed":915070685}]}'
  rollback-moves-follower:
    what: "A paused job is renamed and rolled back. Its follower records the time that waits as removed by an edit, and its next run gets those hours."
    kinds: [a scheduled time has no Job and no reason]
    plan: '{"seed":61,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":6,"zone":"America/New_York"},"after":[],"tries":1,"namesPeriod":true},{"name":"rate","after":[{"name":"load"}],"tries":0}],"from":1804766700000,"to":1805371500000}],"steps":[{"at":1804885500000,"pipeline":"load","incident":"renameInPause","seed":103361486}]}'
  rename-of-takeover-and-follower:
    what: "A paused takeover is renamed with a new hour, so its times are in doubt. The follower never gets their hours, and its proof passes."
    severe: true
    kinds: [the check passes over a gap]
    plan: '{"seed":46,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":6,"zone":"Australia/Sydney"},"after":[],"tries":0,"hasDefaults":true,"isReference":true},{"name":"rate","after":[{"name":"load"}],"tries":0}],"from":1801224300000,"to":1801915500000}],"steps":[{"at":1801415100000,"pipeline":"load","incident":"renameInPause","seed":754940269}]}'
  restore-loses-follower:
    what: A restore takes back an edit that had added a time. The proof of a follower that has not run that time passes.
    severe: true
    kinds: [the check passes over a gap]
    plan: '{"seed":5,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":0,"zone":"UTC","holidays":["2027-04-03","2027-04-07"]},"after":[],"tries":0},{"name":"rate","after":[{"name":"load"}],"tries":2},{"name":"tax","after":[{"name":"load"}],"tries":1},{"name":"mail","after":[{"name":"rate"},{"name":"tax"}],"tries":2,"namesPeriod":true}],"from":1806581100000,"to":1806667500000}],"steps":[{"at":1806663900000,"pipeline":"load","incident":"restoreOverEdit","seed":667285039}]}'
  restore-repeats-night:
    what: "A restore takes back an edit to an earlier hour, and the old hour of that day gets a run too."
    kinds: [the schedule starts a time that it never had]
    plan: '{"seed":64,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":22,"zone":"America/New_York","holidays":["2027-03-12","2027-03-13","2027-03-17"]},"after":[],"tries":2,"namesPeriod":true}],"from":1804853100000,"to":1805079544710}],"steps":[{"at":1805075944710,"pipeline":"load","incident":"restoreOverEdit","seed":547363488}]}'
  restore-hides-time:
    what: "After a restore across an edit, a backfill of a follower leaves out a time that only the lost edit had."
    kinds: [a killed command loses a run]
    plan: '{"seed":53,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":22,"zone":"Australia/Sydney","holidays":["2027-03-01","2027-04-01"]},"after":[],"tries":0,"hasDefaults":true,"isReference":true},{"name":"mail","after":[{"name":"load","waitSeconds":0}],"tries":0}],"from":1799928300000,"to":1802261100000}],"steps":[{"at":1801429500000,"pipeline":"load","incident":"restoreOverEdit","seed":838827940},{"at":1802257500000,"pipeline":"load","incident":"killedCommand","seed":586938874}]}'
  edit-strands-follower:
    what: "An edit gives a date that a policy has left out a later time. The follower has the earlier time open, and no retry can start it."
    severe: true
    kinds: [a date is lost]
    plan: '{"seed":59,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"weekdays","hour":6,"zone":"America/New_York"},"after":[],"tries":0,"dates":"Skip"},{"name":"sum","after":[{"name":"bill"}],"tries":0,"dates":"defaults"}],"from":1806235500000,"to":1806926700000}],"steps":[{"at":1806573595750,"pipeline":"bill","incident":"moveRun","seed":509055626}]}'
  trigger-in-pause-follower:
    what: "A trigger does the date of a paused job, whose hour is then edited. The follower never gets that date, and its proof passes."
    severe: true
    kinds: [a date is lost, the check passes over a date]
    plan: '{"seed":200198,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"weekdays","hour":18,"zone":"UTC"},"after":[],"tries":1,"dates":"defaults"},{"name":"sum","after":[{"name":"bill"}],"tries":0,"dates":"Queue"}],"from":1803643500000,"to":1804334700000}],"steps":[{"at":1803931500000,"pipeline":"bill","incident":"dateInVariable","seed":49136849},{"at":1803942300000,"pipeline":"bill","incident":"moveWhileSuspended","seed":269411940}]}'
  backfill-between-edits:
    what: "A paused job is edited, backfilled and edited again. The backfill repeats hours without a question, and so does the next scheduled run."
    severe: true
    kinds: [a backfill repeats work unasked, the schedule books an instant twice]
    plan: '{"seed":200162,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":6,"zone":"Asia/Kolkata"},"after":[],"tries":0}],"from":1803643500000,"to":1804334700000}],"steps":[{"at":1804097100000,"pipeline":"load","incident":"editWhileSuspended","seed":603609961},{"at":1804206576130,"pipeline":"load","incident":"editWhileSuspended","seed":470934685},{"at":1804241100000,"pipeline":"load","incident":"editThenRequest","seed":868400751}]}'
  restore-hides-double:
    what: "After a restore across an edit, an approved backfill repeats hours. The proof of a part that has some of them passes."
    severe: true
    kinds: [the check passes over a double]
    plan: '{"seed":200131,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":6,"zone":"UTC"},"after":[],"tries":2,"isReference":true}],"from":1806235500000,"to":1806498300000}],"steps":[{"at":1806390300000,"pipeline":"load","incident":"restoreOverEdit","seed":825110175},{"at":1806472788606,"pipeline":"load","incident":"changeFrequency","seed":936134578},{"at":1806494700000,"pipeline":"load","incident":"usedId","seed":971286306}]}'
  restore-moves-downstream:
    what: "After a restore across an edit, `--downstream` repeats a time that the follower has never had, and not the one that it has run."
    kinds: [a Job runs that no command has asked for, a backfill loses a run of a follower]
    plan: '{"seed":200263,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":22,"zone":"Asia/Kolkata"},"after":[],"tries":2},{"name":"rate","after":[{"name":"load"}],"tries":0,"namesPeriod":true},{"name":"close","timetable":{"cadence":"daily","hour":0,"zone":"Australia/Sydney"},"after":[{"name":"rate","require":"All","waitSeconds":0}],"tries":0,"namesPeriod":true}],"from":1804766700000,"to":1804932300000}],"steps":[{"at":1804907100000,"pipeline":"load","incident":"restoreOverEdit","seed":625464286},{"at":1804928700000,"pipeline":"load","incident":"repeatWhileTryWaits","seed":731281196}]}'
  follower-stays-unknown:
    what: "After a rename, a restore and two edits, no confirmation closes the unknown row of a follower."
    kinds: [the advice ends in a failing check]
    plan: '{"seed":200074,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":22,"zone":"Australia/Sydney"},"after":[],"tries":1},{"name":"mail","after":[{"name":"load"}],"tries":0}],"from":1801224300000,"to":1801551900000},{"jobs":[{"name":"bill","timetable":{"cadence":"weekdays","hour":6,"zone":"UTC"},"after":[],"tries":0,"dates":"defaults"}],"from":1801224300000,"to":1801551900000}],"steps":[{"at":1801303500000,"pipeline":"load","incident":"renameAfterFailure","seed":737358598},{"at":1801371900000,"pipeline":"bill","incident":"restoreOverEdit","seed":936229703},{"at":1801397100000,"pipeline":"load","incident":"changeFrequency","seed":619471843},{"at":1801548300000,"pipeline":"load","incident":"editWhileWaiting","seed":489214885}]}'
  edits-in-pause-hide-day:
    what: "After several edits in a pause, the proof of a day whose hours a later run has done has no row."
    kinds: [the check fails on right books]
    plan: '{"seed":1,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":22,"zone":"Asia/Kolkata"},"after":[],"tries":0,"namesPeriod":true}],"from":1805889900000,"to":1806566700000}],"steps":[{"at":1806069900000,"pipeline":"load","incident":"renameInPause","seed":620512891},{"at":1806095100000,"pipeline":"load","incident":"editThenRequest","seed":983026821},{"at":1806095100000,"pipeline":"load","incident":"editWhileSuspended","seed":74293344},{"at":1806224700000,"pipeline":"load","incident":"suspend","seed":151728120},{"at":1806563100000,"pipeline":"load","incident":"smokeTest","seed":246457084}]}'

  # A name with a number has the seed that found the plan. Other draws may give that seed another plan.
  quarter-20940:
    what: "An approved trigger doubles a date, and two edits follow. The proof of a part has that date, but not the repeated row."
    severe: true
    kinds: [the check passes over a doubled date]
    plan: '{"seed":20940,"failures":0,"pipelines":[{"jobs":[{"name":"bill","timetable":{"cadence":"daily","hour":6,"zone":"Australia/Sydney"},"after":[],"tries":0,"dates":"Skip"}],"from":1804766700000,"to":1805360700000}],"steps":[{"at":1805050791635,"pipeline":"bill","incident":"triggerOfToday","seed":943886122},{"at":1805292300000,"pipeline":"bill","incident":"moveZone","seed":934112054},{"at":1805292300000,"pipeline":"bill","incident":"moveRun","seed":71026400}]}'
  quarter-24908:
    what: "After a restore and two edits, a retry asks before it doubles a date. The team says yes, which the checker of dates accepts only from a trigger."
    severe: true
    kinds: [a date is booked twice, the check passes over a doubled date]
    plan: '{"seed":24908,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":0,"zone":"Australia/Sydney"},"after":[],"tries":0}],"from":1799928300000,"to":1806588300000},{"jobs":[{"name":"bill","timetable":{"cadence":"weekdays","hour":0,"zone":"Europe/Berlin"},"after":[],"tries":0,"dates":"Queue"}],"from":1805976300000,"to":1806588300000}],"steps":[{"at":1803193500000,"pipeline":"load","incident":"editWhileSuspended","seed":285676437},{"at":1806476700000,"pipeline":"bill","incident":"moveZone","seed":917328595},{"at":1806476700000,"pipeline":"bill","incident":"moveRun","seed":224546475},{"at":1806497966010,"pipeline":"load","incident":"restore","seed":141324793}]}'
  quarter-23388:
    what: &waits "`retry --all --wait` says that a follower is done while one of its times waits behind a failure."
    severe: true
    kinds: [retry --wait says done over a gap]
    plan: '{"seed":23388,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":0,"zone":"UTC","holidays":["2027-04-08"]},"after":[],"tries":1},{"name":"rate","after":[{"name":"load","waitSeconds":0}],"tries":0},{"name":"mail","after":[{"name":"rate"}],"tries":2}],"from":1806667500000,"to":1807272300000}],"steps":[{"at":1807016700000,"pipeline":"load","incident":"retryAndWait","seed":698833403},{"at":1807020300000,"pipeline":"load","incident":"editThenRequest","seed":583612771},{"at":1807020300000,"pipeline":"load","incident":"editThenRequest","seed":939547997},{"at":1807020300000,"pipeline":"load","incident":"editWhileSuspended","seed":156677913}]}'
  quarter-10077:
    what: *waits
    severe: true
    kinds: [retry --wait says done over a gap]
    plan: '{"seed":10077,"failures":0.1,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":6,"zone":"Europe/Berlin"},"after":[],"tries":2,"hasDefaults":true,"isReference":true},{"name":"close","timetable":{"cadence":"monthly","hour":4,"zone":"America/New_York","holidays":["2027-02-01","2027-03-01"]},"after":[{"name":"load","require":"All"}],"tries":1}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1803575100000,"pipeline":"load","incident":"changeFrequency","seed":409992481},{"at":1804655100000,"pipeline":"load","incident":"retryAndWait","seed":628346182},{"at":1806551996486,"pipeline":"load","incident":"changeFrequency","seed":891843597}]}'
  quarter-22990:
    what: "After two edits of the frequency in a pause, a follower has no record of a time that its upstream job has had."
    severe: true
    kinds: [a scheduled time has no Job and no reason]
    plan: '{"seed":22990,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":18,"zone":"Asia/Kolkata"},"after":[],"tries":0,"hasDefaults":true,"isReference":true},{"name":"rate","after":[{"name":"load","waitSeconds":0}],"tries":1,"namesPeriod":true},{"name":"tax","after":[{"name":"load"}],"tries":0,"hasDefaults":true}],"from":1806235500000,"to":1807013100000}],"steps":[{"at":1806496191419,"pipeline":"load","incident":"suspend","seed":994476053},{"at":1806624300000,"pipeline":"load","incident":"changeFrequency","seed":918325856},{"at":1807009500000,"pipeline":"load","incident":"changeFrequency","seed":23164934}]}'
  quarter-24593:
    what: &leaves A backfill leaves out a skipped time whose hours another run has done meanwhile.
    kinds: [a backfill loses a run]
    plan: '{"seed":24593,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":0,"zone":"Australia/Sydney","holidays":[]},"after":[],"tries":1,"isReference":true},{"name":"mail","after":[{"name":"load"}],"tries":2}],"from":1803643500000,"to":1804334700000}],"steps":[{"at":1803960300000,"pipeline":"load","incident":"editWhileWaiting","seed":49593912},{"at":1803978300000,"pipeline":"load","incident":"suspend","seed":554952259}]}'
  quarter-25473:
    what: *leaves
    kinds: [a backfill loses a run]
    plan: '{"seed":25473,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":22,"zone":"Australia/Sydney","holidays":["2027-03-31","2027-04-01","2027-04-03","2027-04-04","2027-04-07"]},"after":[],"tries":2,"isReference":true},{"name":"mail","after":[{"name":"load"}],"tries":0,"namesPeriod":true}],"from":1806408300000,"to":1807067100000}],"steps":[{"at":1806710700000,"pipeline":"load","incident":"skipNext","seed":99756642},{"at":1806980700000,"pipeline":"load","incident":"repairByHand","seed":211022160},{"at":1807063500000,"pipeline":"load","incident":"twoPeople","seed":563168748}]}'
  quarter-11000:
    what: "A retry with `--downstream` cannot start because an earlier job lacks that time, and its part in the follower ends without a line."
    kinds: [a retry loses a run of a follower]
    plan: '{"seed":11000,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":0,"zone":"Australia/Sydney"},"after":[],"tries":1},{"name":"rate","after":[{"name":"load","waitSeconds":0}],"tries":0,"namesPeriod":true},{"name":"mail","after":[{"name":"rate"}],"tries":2}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1802394300000,"pipeline":"load","incident":"retryAndWait","seed":211204497},{"at":1802707500000,"pipeline":"load","incident":"stop","seed":420236753},{"at":1802865900000,"pipeline":"load","incident":"onCall","seed":740336569},{"at":1802865900000,"pipeline":"load","incident":"editWhileWaiting","seed":335179059},{"at":1802955900000,"pipeline":"load","incident":"closeByHand","seed":325042557},{"at":1803204300000,"pipeline":"load","incident":"repairByHand","seed":560137736}]}'
  quarter-24272:
    what: &doubts "After a restore, the proof doubts hours that the books have once."
    kinds: [the check fails on right books]
    plan: '{"seed":24272,"failures":0,"pipelines":[{"jobs":[{"name":"fees","timetable":{"cadence":"daily","hour":6,"zone":"UTC","holidays":["2027-02-02","2027-02-04","2027-02-05"]},"after":[],"tries":1,"hasDefaults":true,"isReference":true}],"from":1801224300000,"to":1801829100000},{"jobs":[{"name":"bill","timetable":{"cadence":"weekdays","hour":4,"zone":"America/New_York"},"after":[],"tries":0,"dates":"FromNow"}],"from":1801224300000,"to":1801829100000}],"steps":[{"at":1801695900000,"pipeline":"bill","incident":"restore","seed":988334399},{"at":1801717500000,"pipeline":"fees","incident":"changeFrequency","seed":542113192},{"at":1801717500000,"pipeline":"fees","incident":"editThenRequest","seed":405843287}]}'
  quarter-24498:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":24498,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":6,"zone":"Europe/Berlin","holidays":[]},"after":[],"tries":1,"isReference":true,"namesPeriod":true},{"name":"mail","after":[{"name":"load","waitSeconds":0}],"tries":0,"namesPeriod":true}],"from":1803557100000,"to":1804039500000}],"steps":[{"at":1803877170215,"pipeline":"load","incident":"restore","seed":286592272},{"at":1803942300000,"pipeline":"load","incident":"repeatWhileTryWaits","seed":673298649},{"at":1803942300000,"pipeline":"load","incident":"closeByHand","seed":777151995},{"at":1804035900000,"pipeline":"load","incident":"usedId","seed":480263128}]}'
  quarter-24837:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":24837,"failures":0.1,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":22,"zone":"Europe/Berlin"},"after":[],"tries":0,"isReference":true}],"from":1806408300000,"to":1806699575553},{"jobs":[{"name":"fees","timetable":{"cadence":"halfMonthly","hour":6,"zone":"UTC","holidays":["2027-03-16"]},"after":[],"tries":1,"hasDefaults":true}],"from":1799928300000,"to":1806699575553}],"steps":[{"at":1805835900000,"pipeline":"fees","incident":"restore","seed":351069875},{"at":1806617100000,"pipeline":"load","incident":"closeByHand","seed":673894493},{"at":1806695975553,"pipeline":"load","incident":"repeatWhileTryWaits","seed":514663114}]}'
  quarter-22129:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":22129,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":22,"zone":"Australia/Sydney","holidays":["2027-03-28","2027-03-30","2027-04-01"]},"after":[],"tries":2},{"name":"mail","after":[{"name":"load"}],"tries":0}],"from":1805976300000,"to":1806494353047}],"steps":[{"at":1806271500000,"pipeline":"load","incident":"restore","seed":368875933},{"at":1806390300000,"pipeline":"load","incident":"editThenRequest","seed":484471877},{"at":1806490753047,"pipeline":"load","incident":"closeByHand","seed":805467884}]}'
  quarter-22508:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":22508,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":22,"zone":"UTC"},"after":[],"tries":1,"hasDefaults":true},{"name":"close","timetable":{"cadence":"monthly","hour":22,"zone":"UTC","holidays":["2027-03-01"]},"after":[{"name":"load","require":"All"}],"tries":0},{"name":"audit","after":[{"name":"close"}],"tries":1,"hasDefaults":true}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1803938395380,"pipeline":"load","incident":"changeFrequency","seed":663210519},{"at":1803938395380,"pipeline":"load","incident":"changeFrequency","seed":109975084},{"at":1804035900000,"pipeline":"load","incident":"skipInFollower","seed":500049392},{"at":1804035900000,"pipeline":"load","incident":"removeHoliday","seed":47318643},{"at":1805486700000,"pipeline":"load","incident":"restore","seed":206363657}]}'
  quarter-22383:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":22383,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":6,"zone":"UTC"},"after":[],"tries":1,"hasDefaults":true,"isReference":true},{"name":"rate","after":[{"name":"load"}],"tries":0},{"name":"mail","after":[{"name":"rate","waitSeconds":0}],"tries":2}],"from":1806235500000,"to":1806775500000}],"steps":[{"at":1806512700000,"pipeline":"load","incident":"restore","seed":640569063},{"at":1806588300000,"pipeline":"load","incident":"editWhileWaiting","seed":371292472},{"at":1806771900000,"pipeline":"load","incident":"closeByHand","seed":988744993},{"at":1806771900000,"pipeline":"load","incident":"stop","seed":861494789}]}'
  quarter-22484:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":22484,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":18,"zone":"Australia/Sydney"},"after":[],"tries":0,"hasDefaults":true},{"name":"rate","after":[{"name":"load"}],"tries":1,"hasDefaults":true},{"name":"mail","after":[{"name":"rate"}],"tries":1}],"from":1806321900000,"to":1806746700000}],"steps":[{"at":1806545100000,"pipeline":"load","incident":"skipNext","seed":123041689},{"at":1806624300000,"pipeline":"load","incident":"restore","seed":764280798},{"at":1806743100000,"pipeline":"load","incident":"closeByHand","seed":439828195}]}'
  quarter-23215:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":23215,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":6,"zone":"Australia/Sydney","holidays":["2027-01-16","2027-02-01"]},"after":[],"tries":1,"namesPeriod":true},{"name":"mail","after":[{"name":"load"}],"tries":1,"namesPeriod":true}],"from":1799928300000,"to":1806523187999}],"steps":[{"at":1803002700000,"pipeline":"load","incident":"restore","seed":407766915},{"at":1804111500000,"pipeline":"load","incident":"crash","seed":823528695},{"at":1805137188406,"pipeline":"load","incident":"closeByHand","seed":39650959},{"at":1806519587999,"pipeline":"load","incident":"twoPeople","seed":10599678}]}'
  quarter-23321:
    what: *doubts
    kinds: [the check fails on right books]
    plan: '{"seed":23321,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":18,"zone":"America/New_York","holidays":["2027-03-30","2027-04-06"]},"after":[],"tries":0},{"name":"rate","after":[{"name":"load","waitSeconds":0}],"tries":1},{"name":"tax","after":[{"name":"load"}],"tries":0},{"name":"mail","after":[{"name":"rate"},{"name":"tax"}],"tries":1,"hasDefaults":true}],"from":1806321900000,"to":1807081500000},{"jobs":[{"name":"bill","timetable":{"cadence":"daily","hour":22,"zone":"Australia/Sydney"},"after":[],"tries":0,"dates":"Replace"}],"from":1806321900000,"to":1807081500000}],"steps":[{"at":1806545100000,"pipeline":"bill","incident":"moveWhileSuspended","seed":581859678},{"at":1806545100000,"pipeline":"bill","incident":"moveZone","seed":225972131},{"at":1806674700000,"pipeline":"bill","incident":"restore","seed":463918333},{"at":1806883500000,"pipeline":"load","incident":"closeByHand","seed":652792119},{"at":1806948300000,"pipeline":"load","incident":"retryAndWait","seed":212317325},{"at":1807027500000,"pipeline":"load","incident":"retryLoop","seed":988175103},{"at":1807077900000,"pipeline":"load","incident":"closeByHand","seed":846155350}]}'
  quarter-24201:
    what: &older "After a restore, `retry` refuses an older time that was given up, and names `backfill`."
    kinds: [a valid retry is refused]
    plan: '{"seed":24201,"failures":0.4,"pipelines":[{"jobs":[{"name":"fees","timetable":{"cadence":"daily","hour":18,"zone":"America/New_York"},"after":[],"tries":0}],"from":1806062700000,"to":1806627900000},{"jobs":[{"name":"bill","timetable":{"cadence":"weekdays","hour":18,"zone":"America/New_York"},"after":[],"tries":0,"dates":"defaults"}],"from":1806062700000,"to":1806627900000}],"steps":[{"at":1806293100000,"pipeline":"bill","incident":"restore","seed":599561303},{"at":1806624300000,"pipeline":"fees","incident":"closeByHand","seed":405220793},{"at":1806624300000,"pipeline":"fees","incident":"twoPeople","seed":371151818}]}'
  quarter-10140:
    what: *older
    kinds: [a valid retry is refused]
    plan: '{"seed":10140,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":22,"zone":"Asia/Kolkata"},"after":[],"tries":0,"isReference":true,"namesPeriod":true}],"from":1799928300000,"to":1807380300000}],"steps":[{"at":1802851500000,"pipeline":"load","incident":"closeByHand","seed":364918522},{"at":1804845900000,"pipeline":"load","incident":"restore","seed":652367438},{"at":1807376700000,"pipeline":"load","incident":"crash","seed":743845060}]}'
  quarter-24296:
    what: &refuses "After a restore, `retry` refuses a time as in doubt whose Jobs have all failed."
    kinds: [a valid retry is refused]
    plan: '{"seed":24296,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":22,"zone":"Asia/Kolkata","holidays":[]},"after":[],"tries":1,"isReference":true,"namesPeriod":true},{"name":"mail","after":[{"name":"load"}],"tries":2,"namesPeriod":true}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1802210700000,"pipeline":"load","incident":"restore","seed":796302702}]}'
  quarter-22542:
    what: *refuses
    kinds: [a valid retry is refused]
    plan: '{"seed":22542,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":22,"zone":"Asia/Kolkata"},"after":[],"tries":2,"hasDefaults":true},{"name":"rate","after":[{"name":"load"}],"tries":0},{"name":"mail","after":[{"name":"rate","waitSeconds":0}],"tries":2}],"from":1799928300000,"to":1807167900000}],"steps":[{"at":1802599500000,"pipeline":"load","incident":"editWhileSuspended","seed":871192343},{"at":1804503900000,"pipeline":"load","incident":"editWhileWaiting","seed":527750277},{"at":1805214542368,"pipeline":"load","incident":"restore","seed":846664866},{"at":1807164300000,"pipeline":"load","incident":"stop","seed":3824351}]}'
  quarter-23428:
    what: *refuses
    kinds: [a valid retry is refused]
    plan: '{"seed":23428,"failures":0.1,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":4,"zone":"Europe/Berlin","holidays":["2027-02-05"]},"after":[],"tries":0,"hasDefaults":true},{"name":"rate","after":[{"name":"load"}],"tries":2,"namesPeriod":true},{"name":"tax","after":[{"name":"load"}],"tries":1,"hasDefaults":true}],"from":1801137900000,"to":1801713550759}],"steps":[{"at":1801580700000,"pipeline":"load","incident":"restore","seed":696935636},{"at":1801709950759,"pipeline":"load","incident":"retryLoop","seed":656208704}]}'
  quarter-23664:
    what: "After a re-creation and a probe, a failed time is in doubt."
    kinds: [a run without work blocks a repair]
    plan: '{"seed":23664,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":18,"zone":"Australia/Sydney","holidays":[]},"after":[],"tries":0},{"name":"rate","after":[{"name":"load","waitSeconds":0}],"tries":0},{"name":"tax","after":[{"name":"load","waitSeconds":0}],"tries":0,"namesPeriod":true},{"name":"mail","after":[{"name":"rate"},{"name":"tax"}],"tries":1}],"from":1799928300000,"to":1803945900000}],"steps":[{"at":1803258300000,"pipeline":"load","incident":"probe","seed":388703173},{"at":1803884347858,"pipeline":"load","incident":"recreation","seed":942687745},{"at":1803942300000,"pipeline":"load","incident":"retryDuringBackfill","seed":121384396}]}'
  quarter-24521:
    what: &lacks "A request of a follower exits with 1, and says that an earlier job lacks the time. The checker finds no such lack."
    kinds: [a retry that status recommends fails]
    plan: '{"seed":24521,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":6,"zone":"America/New_York"},"after":[],"tries":0,"isReference":true},{"name":"rate","after":[{"name":"load"}],"tries":0},{"name":"close","timetable":{"cadence":"monthly","hour":22,"zone":"America/New_York","holidays":["2027-03-01"]},"after":[{"name":"rate","require":"All"}],"tries":0,"namesPeriod":true}],"from":1799928300000,"to":1803341100000}],"steps":[{"at":1801908300000,"pipeline":"load","incident":"cancel","seed":830182614},{"at":1803337500000,"pipeline":"load","incident":"onCall","seed":209707112}]}'
  quarter-24730:
    what: *lacks
    kinds: [a valid retry is refused]
    plan: '{"seed":24730,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":18,"zone":"Europe/Berlin","holidays":["2027-02-03"]},"after":[],"tries":0,"namesPeriod":true},{"name":"rate","after":[{"name":"load"}],"tries":2},{"name":"mail","after":[{"name":"rate","waitSeconds":0}],"tries":0,"namesPeriod":true}],"from":1801137900000,"to":1801742700000}],"steps":[{"at":1801501173920,"pipeline":"load","incident":"smokeTest","seed":30579557},{"at":1801501177497,"pipeline":"load","incident":"removeHoliday","seed":617879139}]}'
  quarter-24759:
    what: *lacks
    kinds: [a valid backfill is refused]
    plan: '{"seed":24759,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":4,"zone":"America/New_York"},"after":[],"tries":0},{"name":"mail","after":[{"name":"load","waitSeconds":0}],"tries":0}],"from":1801224300000,"to":1801764300000}],"steps":[{"at":1801505100000,"pipeline":"load","incident":"skipNext","seed":216401303},{"at":1801558744268,"pipeline":"load","incident":"smokeTest","seed":854872218},{"at":1801562700000,"pipeline":"load","incident":"restore","seed":887962533},{"at":1801753500000,"pipeline":"load","incident":"onCall","seed":734469473},{"at":1801760700000,"pipeline":"load","incident":"usedId","seed":526791693}]}'
  quarter-24993:
    what: *lacks
    kinds: [a retry that status recommends fails, a valid retry is refused]
    plan: '{"seed":24993,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":18,"zone":"UTC","holidays":["2027-04-01"]},"after":[],"tries":1,"hasDefaults":true},{"name":"rate","after":[{"name":"load"}],"tries":2,"namesPeriod":true},{"name":"mail","after":[{"name":"rate"}],"tries":0}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1801897500000,"pipeline":"load","incident":"removeHoliday","seed":46942430},{"at":1801897500000,"pipeline":"load","incident":"stop","seed":863932149},{"at":1802581500000,"pipeline":"load","incident":"restore","seed":851652854},{"at":1803488700000,"pipeline":"load","incident":"retryAll","seed":722006021}]}'
  quarter-25224:
    what: *lacks
    kinds: [a retry that status recommends fails]
    plan: '{"seed":25224,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":6,"zone":"Australia/Sydney","holidays":["2027-03-29","2027-03-30","2027-03-31","2027-04-03","2027-04-04","2027-04-05"]},"after":[],"tries":0},{"name":"rate","after":[{"name":"load"}],"tries":2},{"name":"close","timetable":{"cadence":"daily","hour":4,"zone":"Australia/Sydney","holidays":["2027-03-29","2027-03-30"]},"after":[{"name":"rate","require":"All"}],"tries":0}],"from":1806235500000,"to":1807013100000}],"steps":[{"at":1806519591752,"pipeline":"load","incident":"skipNext","seed":610732546},{"at":1806815100000,"pipeline":"load","incident":"repeatWhileTryWaits","seed":44617818}]}'
  quarter-10961:
    what: *lacks
    kinds: [a valid backfill is refused]
    plan: '{"seed":10961,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":0,"zone":"Asia/Kolkata","holidays":["2027-04-08"]},"after":[],"tries":0,"hasDefaults":true,"isReference":true},{"name":"rate","after":[{"name":"load"}],"tries":0,"namesPeriod":true}],"from":1806581100000,"to":1807167900000}],"steps":[{"at":1806941100000,"pipeline":"load","incident":"skipNext","seed":555572824},{"at":1807088700000,"pipeline":"load","incident":"repeatWhileTryWaits","seed":307760937},{"at":1807095900000,"pipeline":"load","incident":"removeHoliday","seed":420159962},{"at":1807164300000,"pipeline":"load","incident":"usedId","seed":81782716},{"at":1807164300000,"pipeline":"load","incident":"suspend","seed":538983858}]}'
  quarter-23365:
    what: *lacks
    kinds: [a retry that status recommends fails]
    plan: '{"seed":23365,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":18,"zone":"America/New_York"},"after":[],"tries":2,"hasDefaults":true,"isReference":true},{"name":"rate","after":[{"name":"load","waitSeconds":0}],"tries":0},{"name":"close","timetable":{"cadence":"monthly","hour":6,"zone":"UTC"},"after":[{"name":"rate","require":"All"}],"tries":0}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1804698300000,"pipeline":"load","incident":"skipNext","seed":107154476},{"at":1805864700000,"pipeline":"load","incident":"retryDuringBackfill","seed":879036516}]}'
  quarter-22268:
    what: *lacks
    kinds: [a valid backfill is refused]
    plan: '{"seed":22268,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":22,"zone":"Europe/Berlin"},"after":[],"tries":1,"namesPeriod":true},{"name":"rate","after":[{"name":"load"}],"tries":1,"hasDefaults":true},{"name":"close","timetable":{"cadence":"monthly","hour":22,"zone":"Europe/Berlin"},"after":[{"name":"rate","require":"All","waitSeconds":0}],"tries":0}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1805097900000,"pipeline":"load","incident":"repairByHand","seed":624378614}]}'
  quarter-25034:
    what: &other "A recommended `retry --all` exits with 1, because another time is in doubt."
    kinds: [a retry that backfill recommends fails]
    plan: '{"seed":25034,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":18,"zone":"America/New_York"},"after":[],"tries":1,"isReference":true}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1803222300000,"pipeline":"load","incident":"changeFrequency","seed":141224063},{"at":1805918700000,"pipeline":"load","incident":"recreation","seed":786024496},{"at":1806616750966,"pipeline":"load","incident":"repairByHand","seed":816827696}]}'
  quarter-22916:
    what: *other
    kinds: [a retry that status recommends fails]
    plan: '{"seed":22916,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":0,"zone":"UTC","holidays":["2027-04-03","2027-04-06"]},"after":[],"tries":1,"isReference":true,"namesPeriod":true},{"name":"rate","after":[{"name":"load"}],"tries":0,"namesPeriod":true},{"name":"mail","after":[{"name":"rate","waitSeconds":0}],"tries":1}],"from":1806494700000,"to":1807099500000}],"steps":[{"at":1806725100000,"pipeline":"load","incident":"skipNext","seed":196993345},{"at":1806725100000,"pipeline":"load","incident":"twoPeople","seed":594506724},{"at":1806725100000,"pipeline":"load","incident":"twoPeople","seed":873538222},{"at":1806757500000,"pipeline":"load","incident":"editWhileSuspended","seed":223008167},{"at":1806757500000,"pipeline":"load","incident":"suspend","seed":795798005}]}'
  quarter-24698:
    what: &asks "`retry` asks about a manual Job that no replica has recorded yet."
    kinds: [a retry asks without a reason]
    plan: '{"seed":24698,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":0,"zone":"UTC","holidays":["2027-02-01"]},"after":[],"tries":2,"isReference":true}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1802516700000,"pipeline":"load","incident":"editWhileSuspended","seed":275041830},{"at":1802516700000,"pipeline":"load","incident":"changeFrequency","seed":195197918},{"at":1805155154499,"pipeline":"load","incident":"repairByHand","seed":760976350}]}'
  quarter-25012:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":25012,"failures":0,"pipelines":[{"jobs":[{"name":"fees","timetable":{"cadence":"daily","hour":0,"zone":"Europe/Berlin","holidays":["2027-04-05"]},"after":[],"tries":2,"isReference":true}],"from":1806581100000,"to":1807185900000}],"steps":[{"at":1806890700000,"pipeline":"fees","incident":"repairByHand","seed":913957957}]}'
  quarter-10003:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":10003,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":18,"zone":"America/New_York"},"after":[],"tries":0,"isReference":true}],"from":1805976300000,"to":1806753900000}],"steps":[{"at":1806530386517,"pipeline":"load","incident":"repairByHand","seed":951136073}]}'
  quarter-10366:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":10366,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":22,"zone":"UTC"},"after":[],"tries":1,"isReference":true}],"from":1804680300000,"to":1805371500000}],"steps":[{"at":1804874700000,"pipeline":"load","incident":"repairByHand","seed":975278891}]}'
  quarter-22561:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":22561,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"daily","hour":0,"zone":"Australia/Sydney","holidays":["2027-04-04"]},"after":[],"tries":2,"hasDefaults":true,"isReference":true}],"from":1806321900000,"to":1806501559224}],"steps":[{"at":1806458700000,"pipeline":"load","incident":"retryDuringBackfill","seed":144508490},{"at":1806497959224,"pipeline":"load","incident":"repairByHand","seed":185091852}]}'
  quarter-22895:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":22895,"failures":0.25,"pipelines":[{"jobs":[{"name":"fees","timetable":{"cadence":"daily","hour":18,"zone":"Australia/Sydney"},"after":[],"tries":0,"hasDefaults":true,"isReference":true}],"from":1805976300000,"to":1806753900000}],"steps":[{"at":1806562778425,"pipeline":"fees","incident":"repairByHand","seed":707967624}]}'
  quarter-23111:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":23111,"failures":0,"pipelines":[{"jobs":[{"name":"fees","timetable":{"cadence":"weekdays","hour":4,"zone":"Australia/Sydney","holidays":["2027-03-29","2027-03-30"]},"after":[],"tries":0,"isReference":true}],"from":1806062700000,"to":1806753900000}],"steps":[{"at":1806433500000,"pipeline":"fees","incident":"repairByHand","seed":550919025}]}'
  quarter-23421:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":23421,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"weekdays","hour":6,"zone":"Asia/Kolkata","holidays":["2027-03-29","2027-03-30"]},"after":[],"tries":1,"isReference":true}],"from":1806235500000,"to":1806753900000}],"steps":[{"at":1806429900000,"pipeline":"load","incident":"repairByHand","seed":269680657}]}'
  quarter-23979:
    what: *asks
    kinds: [a retry asks without a reason]
    plan: '{"seed":23979,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":6,"zone":"Europe/Berlin","holidays":[]},"after":[],"tries":0,"isReference":true}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1805403900000,"pipeline":"load","incident":"repairByHand","seed":427426347}]}'
  quarter-24695:
    what: "Advice that was printed before a colleague's confirmation still calls that run in doubt."
    kinds: [a confirmed run is still in doubt]
    plan: '{"seed":24695,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":4,"zone":"Australia/Sydney"},"after":[],"tries":0,"isReference":true},{"name":"rate","after":[{"name":"load"}],"tries":2},{"name":"tax","after":[{"name":"load"}],"tries":2,"namesPeriod":true},{"name":"mail","after":[{"name":"rate"},{"name":"tax"}],"tries":2}],"from":1799928300000,"to":1807585500000},{"jobs":[{"name":"fees","timetable":{"cadence":"weekdays","hour":4,"zone":"Europe/Berlin"},"after":[],"tries":0}],"from":1806581100000,"to":1807358700000}],"steps":[{"at":1801933500000,"pipeline":"load","incident":"recreation","seed":422321652},{"at":1803193500000,"pipeline":"load","incident":"repeatWhileTryWaits","seed":689743302},{"at":1803193500000,"pipeline":"load","incident":"retryAll","seed":833910644},{"at":1803833943664,"pipeline":"load","incident":"skipNext","seed":351803170},{"at":1803833943664,"pipeline":"load","incident":"usedId","seed":695509451},{"at":1807002300000,"pipeline":"fees","incident":"restore","seed":808772554},{"at":1807581900000,"pipeline":"load","incident":"retryAll","seed":896039453}]}'
  quarter-24564:
    what: "After a partly done time is given up, the status and the proof count different open times."
    kinds: [a backfill of a failed day gets other hours, the status counts other open times]
    plan: '{"seed":24564,"failures":0.4,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":0,"zone":"Europe/Berlin"},"after":[],"tries":0}],"from":1799928300000,"to":1806779100000}],"steps":[{"at":1802214300000,"pipeline":"load","incident":"skipNext","seed":61490668},{"at":1803330300000,"pipeline":"load","incident":"repairByHand","seed":982575312},{"at":1805623500000,"pipeline":"load","incident":"editWhileWaiting","seed":611507980},{"at":1805623500000,"pipeline":"load","incident":"closeByHand","seed":752553704},{"at":1805972700000,"pipeline":"load","incident":"editWhileWaiting","seed":193250779},{"at":1806530350633,"pipeline":"load","incident":"restore","seed":96905918},{"at":1806775500000,"pipeline":"load","incident":"closeByHand","seed":976957677}]}'
  quarter-22700:
    what: &probe "A probe ends the gauge `may_have_finished_info`."
    kinds: [a probe changes the health]
    plan: '{"seed":22700,"failures":0.25,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"monthly","hour":0,"zone":"America/New_York"},"after":[],"tries":0},{"name":"rate","after":[{"name":"load","waitSeconds":0}],"tries":2}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1804467900000,"pipeline":"load","incident":"repeatWhileTryWaits","seed":459717668},{"at":1804467900000,"pipeline":"load","incident":"changeFrequency","seed":262066795},{"at":1804997100000,"pipeline":"load","incident":"changeFrequency","seed":395517666},{"at":1805785500000,"pipeline":"load","incident":"editThenRequest","seed":958162788},{"at":1805785500000,"pipeline":"load","incident":"cancel","seed":236674638},{"at":1806192300000,"pipeline":"load","incident":"smokeTest","seed":56456917}]}'
  quarter-22946:
    what: *probe
    kinds: [a probe changes the health]
    plan: '{"seed":22946,"failures":0,"pipelines":[{"jobs":[{"name":"load","timetable":{"cadence":"halfMonthly","hour":22,"zone":"UTC","holidays":["2027-02-01","2027-03-01","2027-03-16","2027-04-01"]},"after":[],"tries":2}],"from":1799928300000,"to":1807704300000}],"steps":[{"at":1803773100000,"pipeline":"load","incident":"changeFrequency","seed":898911802},{"at":1804521900000,"pipeline":"load","incident":"probe","seed":232128438},{"at":1804662300000,"pipeline":"load","incident":"smokeTest","seed":906725899}]}'
  fleet-642:
    what: "Two clusters have the same backfill annotation. A job that is created again without it in one of them ends the backfill in both, and the other calls it done."
    severe: true
    kinds:
      [a request does not get its turn, dropped as BackfillCancelled without an alert, request lost]
    plan: '{"seed":642,"sites":[{"name":"eu","replicas":1},{"name":"us","replicas":1},{"name":"witness","replicas":0}],"distanceMs":2,"jobs":[{"name":"report","every":20,"rules":{"policy":"Skip","catchUp":"None","onResume":"CatchUp"},"work":[{"lastsMs":20723,"stopsMs":11516,"fails":false},{"lastsMs":1537,"stopsMs":4017,"fails":false},{"lastsMs":39163,"stopsMs":5227,"fails":true},{"lastsMs":13319,"stopsMs":100,"fails":false}],"fleet":{"prefer":["us"]}}],"steps":[{"do":"create","at":1500,"site":0,"job":0},{"do":"create","at":1500,"site":1,"job":0},{"site":0,"at":20285,"job":0,"do":"backfill","beside":false,"id":"request-14695"},{"site":1,"at":29672,"job":0,"do":"backfill","beside":false,"id":"request-14695"},{"at":35737,"site":1,"job":0,"do":"createAgain","afterMs":5}],"lastsMs":45000}'
  plain-1236:
    what: "While the first replica is frozen, the second waits its head start at each step, so a backfill starts after 6.6 s, and not within 5."
    kinds: [stands still after one crash]
    plan: '{"seed":1236,"replicas":2,"jobs":[{"name":"report","every":20,"rules":{"policy":"Queue","catchUp":"All","onResume":"CatchUp"},"work":[{"lastsMs":30267,"stopsMs":100,"fails":false},{"lastsMs":2454,"stopsMs":1500,"fails":false},{"lastsMs":971,"stopsMs":1500,"fails":true},{"lastsMs":65369,"stopsMs":1500,"fails":false}]}],"steps":[{"do":"backfill","by":"command","beside":true,"latest":2,"at":39959,"job":0},{"do":"backfill","by":"command","beside":true,"latest":2,"at":39960,"job":0},{"do":"freeze","at":40006}],"lastsMs":42942,"features":["spec.manualRuns.env","lockedcron backfill"]}'
  takeover-1552:
    what: &zone "The schedule is edited just before the takeover, which then waits with `UnknownTimeZone` while Kubernetes starts a run. The manual says so, and the checker objects."
    kinds:
      [
        "status at rest: UnknownTimeZone, not Ready",
        the CronJob runs while it is taken over,
        the policy refuses at rest,
      ]
    plan: '{"seed":1552,"replicas":1,"hasPolicy":true,"isFleet":false,"lagMs":2000,"cronJob":{"schedule":"* * * * *","concurrencyPolicy":"Replace"},"own":{"concurrencyPolicy":"Queue"},"fallsBack":true,"findsJobs":false,"jobsVanish":false,"work":[{"lastsMs":1000,"stopsMs":100,"fails":false}],"steps":[{"do":"deploy","at":500},{"at":118600,"do":"editSchedule","schedule":"*/3 * * * *"},{"do":"refer","at":120187,"name":"payout"}],"lastsMs":120187}'
  takeover-1598:
    what: *zone
    kinds: ["status at rest: UnknownTimeZone, not Ready", the CronJob runs while it is taken over]
    plan: '{"seed":1598,"replicas":1,"hasPolicy":false,"isFleet":false,"lagMs":2000,"cronJob":{"schedule":"* * * * *","concurrencyPolicy":"Replace"},"own":{"concurrencyPolicy":"Queue"},"fallsBack":true,"findsJobs":true,"jobsVanish":false,"work":[{"lastsMs":1000,"stopsMs":100,"fails":false}],"steps":[{"do":"deploy","at":500},{"at":120169,"do":"editSchedule","schedule":"*/3 * * * *"},{"do":"refer","at":134856,"name":"pay"}],"lastsMs":134856}'
  coordination-279:
    what: "A run is stopped by a re-creation, and its job succeeds again. The follower still waits for that run, and has no alert until the wait ends."
    kinds: [NoRecentSuccess would last without an alert]
    plan: '{"seed":279,"replicas":1,"jobs":[{"name":"import","every":20,"rules":{"policy":"Allow","catchUp":"Latest","onResume":"CatchUp"},"work":[{"lastsMs":553,"stopsMs":100,"fails":false},{"lastsMs":23029,"stopsMs":100,"fails":false},{"lastsMs":853,"stopsMs":615,"fails":false},{"lastsMs":457,"stopsMs":100,"fails":false},{"lastsMs":30675,"stopsMs":2297,"fails":false}],"isInterval":false,"notAfterMs":103000,"hasDefaultBackoff":true},{"name":"report0","every":20,"rules":{"policy":"Queue","catchUp":"All","onResume":"CatchUp","after":[{"name":"import"}],"times":"after"},"work":[{"lastsMs":11205,"stopsMs":5505,"fails":false},{"lastsMs":5976,"stopsMs":5928,"fails":false},{"lastsMs":570,"stopsMs":100,"fails":false},{"lastsMs":5806,"stopsMs":1642,"fails":false},{"lastsMs":5224,"stopsMs":2599,"fails":false}],"hasDefaultBackoff":true}],"steps":[{"do":"createAgain","afterMs":5,"at":49694,"job":0}],"lastsMs":96295,"endsMs":108000,"isCoordinated":true}'
  coordination-1248:
    what: "A backfill skips a time whose Job began after the request, as the manual says. The checker goes by the claim, which came 3 ms earlier."
    kinds: [a request does not get its turn]
    plan: '{"seed":1248,"replicas":1,"jobs":[{"name":"job0","every":15,"rules":{"policy":"Forbid","catchUp":"Latest","onResume":"CatchUp","semaphores":[{"name":"db","slots":2}]},"work":[{"lastsMs":1721,"stopsMs":4186,"fails":false,"sidecar":{"lastsMs":602,"stopsMs":0,"fails":false,"onTerm":"finishes"}},{"lastsMs":21596,"stopsMs":3290,"fails":false,"onTerm":"hangs","sidecar":{"lastsMs":313,"stopsMs":0,"fails":false,"onTerm":"hangs"}},{"lastsMs":16438,"stopsMs":100,"fails":false,"onTerm":"finishes","init":{"lastsMs":643,"stopsMs":0,"fails":true},"disruption":{"how":"preemption","afterMs":8923}},{"lastsMs":23571,"stopsMs":2946,"fails":false,"onTerm":"finishes"},{"lastsMs":8918,"stopsMs":4713,"fails":false,"sidecar":{"lastsMs":775,"stopsMs":0,"fails":false,"onTerm":"hangs"}}],"notAfterMs":148000,"excludesMs":[53000,118000],"hasDefaultBackoff":true}],"steps":[{"do":"backfill","by":"command","beside":false,"at":14873,"job":0},{"do":"backfill","by":"command","beside":false,"at":14904,"job":0}],"lastsMs":44592,"endsMs":153000,"isCoordinated":true}'
  customers-1393:
    what: "A job is created again just as its run ends, so that run is in doubt. The simulated team settles no such doubt."
    kinds: [a command fails]
    plan: '{"seed":1393,"customers":["acme","globex","initech"],"steps":[{"at":59,"inOutage":false,"note":"deploy","do":"resume"},{"at":119,"inOutage":false,"customer":"acme","do":"recreate","gap":0},{"at":185,"inOutage":false,"note":"unpaid","do":"resume"},{"at":270,"inOutage":false,"customer":"acme","do":"fail"},{"at":330,"inOutage":false,"note":"deploy","forSeconds":177,"do":"suspend","inSeconds":0},{"at":365,"inOutage":false,"customer":"acme","do":"restart"},{"at":510,"inOutage":false,"customer":"initech","do":"recreate","gap":8}]}'

  # Plans of quarter/rare.json.
  a backfill does a part of a period whose try waits:
    what: As in backfill-after-edit.
    severe: true
    kinds: [a backfill of a failed day gets other hours]
  whole quarter 1381:
    what: As in backfill-after-edit.
    severe: true
    kinds: [a backfill of a failed day gets other hours]
  whole quarter 5389:
    what: As in backfill-after-edit.
    severe: true
    kinds: [a backfill of a failed day gets other hours]
  a follower repeats the times of two schedules of its origin:
    what: As in backfill-after-edit.
    severe: true
    kinds: [a backfill of a failed day gets other hours]
  the rest of a cancelled backfill has times of an older schedule in a follower:
    what: The backfill that a cancellation prints for a follower repeats hours of an older schedule.
    severe: true
    kinds: [a printed backfill books an instant twice]
  "a follower waits before the span, and its origin is edited":
    what: As in backfill-after-edit.
    severe: true
    kinds: [a backfill of a failed day gets other hours]
  retry --all requests the hours that a partly done time lacks:
    what: As in backfill-after-edit.
    severe: true
    kinds: [a backfill of a failed day gets other hours]
  a failed period closes when its parts are given up and done:
    what: As in backfill-after-edit.
    severe: true
    kinds: [a backfill of a failed day gets other hours]

# Those of the quarter's seeds 1 to 100 that fail, by the kind of violation.
quarterSeeds:
  a backfill loses a run: [64]
  a backfill of a failed day gets other hours: [26, 28, 34, 40, 71, 81, 92]
  a confirm that the check recommends does nothing: [32]
  a date is booked twice: [24, 68, 74, 82, 87]
  a date is lost: [8, 21, 32, 35, 44, 47, 53, 55, 59, 66, 92, 93]
  a killed command loses a run: [53]
  a retry that status recommends fails: [13]
  a scheduled time has no Job and no reason: [13, 21, 61]
  the check fails on right books: [1, 30, 46]
  the check passes over a date: [8, 53, 55]
  the check passes over a doubled date: [24, 68, 74, 82, 87]
  the check passes over a gap: [5, 23, 29, 30, 46, 87]
  the schedule starts a time that it never had: [64, 86]
  the status counts other open times: [29, 30, 57, 85, 98]
