// For programs outside this project: an application on real servers, without the simulator.
#pragma once

#include "core/application/application.h"
#include "core/service/talk.h"
#include "tools/wavetank/cluster/server_program.h"
